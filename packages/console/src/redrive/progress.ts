/* A redrive outlasts its request, so its confirmation leads to a page that follows it. */
import {
  describeNote,
  type ActionApproval,
  type AuditEntry,
  type Bounds,
  type Effects,
  type MessageSelection,
  type Note,
} from '@litebus/operations'
import { sumOf } from '@litebus/operations/internal'
import { readSelection, selectionUrl } from '../actions/selection.ts'
import { HttpError, messageOf } from '../http/errors.ts'
import {
  actionForm,
  actionLink,
  card,
  detail,
  facts,
  headedNotice,
  notice,
  stat,
  table,
  urlOf,
} from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { failureText, searchLink } from '../ui/messages.ts'
import { selectionRow } from '../ui/plan.ts'
import { consoleWords } from '../ui/words.ts'
import { pageSize, refreshMs, type View, type Visit } from '../visit.ts'
import { problemsOf, type StartedRedrive } from './runs.ts'

const frame = { heading: 'Redrive', section: 'dead-letters' }

/** The selection of a redrive, with the states in which its messages can be. */
export function deadLettersOf(query: URLSearchParams): MessageSelection {
  const selection = readSelection(query)
  return {
    ...selection,
    state: selection.state ?? (selection.ids === undefined ? 'parked' : ['parked', 'cancelled']),
  }
}

/** Starts a redrive in the background, and returns the URL of its progress. */
export async function startRedrive(
  { operations, runs, query }: Visit,
  action: StartedRedrive['action'],
  approval: ActionApproval & Bounds,
): Promise<string> {
  const { actionId } = approval
  const url = selectionUrl('progress', readSelection(query), {
    'action-id': actionId,
    limit: String(approval.limit),
    relatives: String(approval.relatives ?? 0),
  })
  // Another replica may have stopped it for a reason, such as a message that failed again.
  if (runs.get(actionId) === undefined && (await operations.effectsOf(actionId)) !== undefined) return url
  const { refusal, causes = [] } = await operations.preview(action)
  if (refusal !== undefined) throw new HttpError(403, describeNote(refusal, consoleWords))
  runs.start({ operations, action, approval, causes, url })
  return url
}

/** Follows a redrive. Only the replica that runs it knows its outcomes; the others show what the storage has. */
export async function progressPage(visit: Visit): Promise<View> {
  const id = visit.query.get('action-id') ?? ''
  const run = visit.runs.get(id)
  return run === undefined ? await storedProgress(id, visit) : await ownProgress(run, visit)
}

/** All figures count the selected dead letters. Their relatives have a sentence of their own. */
async function ownProgress(run: StartedRedrive, visit: Visit): Promise<View> {
  const { approval, causes, reports, isRunning } = run
  const mayStop = isRunning && visit.access.permissions.includes('act')
  return {
    ...frame,
    refreshMs: isRunning ? 1000 : undefined,
    content: [
      isRunning
        ? notice('info', tag('strong', 'Running. You can leave this page.'))
        : await outcome(run, visit),
      card(
        'Progress',
        tag(
          'div.stats',
          stat('Approved', approval.limit),
          stat('Redriven', total(run, 'moved')),
          stat('Succeeded', total(run, 'completed')),
          total(run, 'advanced') > 0 && stat('Still running', total(run, 'advanced')),
          stat('Failed again', total(run, 'failedAgain'), urlOf('dead-letters')),
        ),
        element('progress', { value: total(run, 'moved'), max: approval.limit, 'aria-label': 'Redriven' }),
        table(reports.slice(0, pageSize), 'No cause has begun.', {
          Cause: ({ groupId }) => {
            const cause = causes.find((one) => one.groupId === groupId)
            return failureText(cause?.failure.code ?? groupId, cause?.contract)
          },
          Approved: ({ chosen }) => chosen,
          Redriven: ({ moved }) => moved,
          Succeeded: ({ completed }) => completed,
          Stayed: ({ kept }) =>
            Object.entries(kept)
              .map(([code, count]) => `${formatCount(count)} ${code}`)
              .join(', ') || undefined,
        }),
        reports.length > pageSize && detail(`And ${counted(reports.length - pageSize, 'more cause')}.`),
        mayStop && actionForm(urlOf('stop', { id: approval.actionId }), 'Stop'),
      ),
      approvalCard(approval.actionId, approval, visit),
    ],
  }
}

function total(run: StartedRedrive, field: 'moved' | 'completed' | 'advanced' | 'failedAgain'): number {
  return sumOf(run.reports.map((report) => report[field] ?? 0))
}

async function outcome(run: StartedRedrive, visit: Visit): Promise<Content> {
  const { approval, result } = run
  const [moved, succeeded, advanced] = [total(run, 'moved'), total(run, 'completed'), total(run, 'advanced')]
  const pending = moved - succeeded - advanced - total(run, 'failedAgain')
  const earlier = (result?.count ?? moved) - moved
  const problems = [
    ...problemsOf(run),
    ...said(result?.unfinished),
    ...(result?.unfinished ? said(result.omitted) : []),
    ...(await leftovers(run, visit)),
  ]
  const isFinished = problems.length === 0 && earlier + succeeded + advanced === approval.limit
  return headedNotice(
    isFinished ? 'good' : 'warning',
    `${isFinished ? 'Finished' : 'Incomplete'}: ${formatCount(succeeded)} of ${counted(approval.limit, 'message')} succeeded.`,
    advanced > 0 && `${counted(advanced, 'job')} got further, and will continue.`,
    earlier > 0 && `Redriven by another submit of this form: ${formatCount(earlier)}.`,
    relativesOf(result?.effects, approval.relatives),
    ...said(result?.notes.filter(({ code }) => code === 'destinations')),
    ...problems,
    pending > 0 && `${counted(pending, 'redriven message')} had no outcome yet and stayed queued.`,
    !isFinished && planAgain(visit),
  )
}

function said(notes: readonly Note[] = []): string[] {
  return notes.map((note) => describeNote(note, consoleWords))
}

function relativesOf({ redriven }: Effects = {}, planned = 0): Content {
  const count = redriven?.relatives ?? 0
  const ofPlan = count < planned ? ` of ${formatCount(planned)}` : ''
  return (
    count + planned > 0 && `Parents and child jobs that were redriven too: ${formatCount(count)}${ofPlan}.`
  )
}

/** Reports what still matches the selection: a plan is limited in size, and leaves out later dead letters. */
async function leftovers({ result }: StartedRedrive, { operations, query }: Visit): Promise<string[]> {
  try {
    const { count, isExact } = await operations.count(deadLettersOf(query))
    const left = count - (result?.omitted.find(({ code }) => code === 'skipped')?.count ?? 0)
    return left <= 0
      ? []
      : [`This selection still has ${isExact ? '' : 'at least '}${counted(left, 'dead letter')}.`]
  } catch (error) {
    return [`The remaining dead letters could not be counted: ${messageOf(error)}`]
  }
}

async function storedProgress(id: string, visit: Visit): Promise<View> {
  const { operations, query } = visit
  const [audit, effects, left] = await Promise.all([
    operations.auditTrail({ action: 'redrive' }),
    operations.effectsOf(id),
    operations.count(deadLettersOf(query)),
  ])
  const entry = audit.items.find((one) => 'redriveId' in one && one.redriveId === id)
  return {
    ...frame,
    refreshMs,
    content: [
      headedNotice(
        'info',
        effects === undefined
          ? 'This redrive is not in the audit; it may be about to start.'
          : 'Another instance started this redrive.',
        'These counts come from the storage. If they do not change for a minute, the redrive has ended.',
        relativesOf(effects, Number(query.get('relatives')) || 0),
        left.count > 0 && planAgain(visit),
      ),
      card(
        'Progress',
        tag(
          'div.stats',
          query.has('limit') && stat('Approved', Number(query.get('limit')) || 0),
          stat('Redriven', effects?.redriven?.selected ?? '–'),
          stat(
            'Matching dead letters',
            left.isExact ? left.count : `at least ${formatCount(left.count)}`,
            urlOf('dead-letters'),
          ),
        ),
      ),
      entry && approvalCard(id, entry, visit),
    ],
  }
}

function planAgain(visit: Visit): Content {
  return actionLink(visit, selectionUrl('redrive', readSelection(visit.query)), 'Plan the rest…')
}

function approvalCard(
  id: string,
  { actor, reason }: Pick<AuditEntry, 'actor' | 'reason'>,
  { query }: Visit,
): Content {
  const selection = deadLettersOf(query)
  return card(
    'Approval',
    facts({
      Selection: selectionRow(selection),
      'Ordering key': searchLink(selection.orderingKey),
      'Approved by': actor,
      Reason: reason,
      'Redrive id': tag('code', id),
    }),
  )
}

export async function stopRedrive({ runs, query, access }: Visit): Promise<string> {
  const run = runs.get(query.get('id') ?? '')
  if (run === undefined) {
    throw new HttpError(
      409,
      'Not stopped: another instance runs this redrive. Try again, or pause the handlers.',
    )
  }
  await run.stop(`Stopped by ${access.actor}.`)
  return run.url
}
