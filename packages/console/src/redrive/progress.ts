import { HttpError, messageOf } from '../http/errors.ts'
import { actionForm, actionLink, card, detail, facts, notice, stat, table, urlOf } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { failureText, searchLink } from '../ui/messages.ts'
import { pageSize, refreshMs, type View, type Visit } from '../visit.ts'
import { problemsOf, type StartedRedrive } from './runs.ts'
import { listSummary, readFilter } from './selection-of-list.ts'
import { countLetters, findAudited, readCauses, selectionOf, totalOf, withoutCancelled } from './selection.ts'

const frame = { heading: 'Redrive', section: 'dead-letters' }

/** Follows a redrive. Only the replica that runs it knows its outcomes; the others show what the storage has. */
export async function progressPage(visit: Visit): Promise<View> {
  const id = visit.query.get('id') ?? ''
  const run = visit.runs.get(id)
  return run === undefined ? await storedProgress(id, visit) : await ownProgress(run, visit)
}

async function ownProgress(run: StartedRedrive, visit: Visit): Promise<View> {
  const { plan, reports, isRunning } = run
  // The reports count only the selected dead letters.
  const moved =
    (plan.revivedRelatives === undefined ? undefined : (await findAudited(visit, plan.redriveId))?.count) ??
    total(run, 'moved')
  const mayStop = isRunning && visit.access.permissions.includes('act')
  return {
    ...frame,
    refreshMs: isRunning ? 1000 : undefined,
    content: [
      isRunning
        ? notice('info', tag('strong', 'Running. You can leave this page.'))
        : await outcome(run, moved, visit),
      card(
        'Progress',
        tag(
          'div.stats',
          stat('Approved', totalOf(plan)),
          stat('Requeued', moved),
          stat('Succeeded', total(run, 'completed')),
          stat('Failed again', total(run, 'failedAgain'), urlOf('dead-letters')),
        ),
        element('progress', { value: moved, max: totalOf(plan), 'aria-label': 'Requeued' }),
        table(
          plan.groups.slice(0, pageSize).map((group) => ({ group, report: reports.get(group.groupId) })),
          '',
          {
            Cause: ({ group }) => failureText(group.failure.code, group.contract),
            Approved: ({ group }) => group.count,
            Requeued: ({ report }) => report?.moved ?? 0,
            Succeeded: ({ report }) => report?.completed ?? 0,
            Skipped: ({ report }) =>
              Object.entries(report?.kept ?? {})
                .map(([code, count]) => `${formatCount(count)} ${code}`)
                .join(', ') || undefined,
          },
        ),
        plan.groups.length > pageSize &&
          detail(`And ${counted(plan.groups.length - pageSize, 'more cause')}.`),
        mayStop && actionForm(urlOf('stop', { id: plan.redriveId }), 'Stop'),
      ),
      approvalCard(plan.redriveId, run, visit),
    ],
  }
}

function total(
  { reports }: StartedRedrive,
  field: 'moved' | 'completed' | 'advanced' | 'failedAgain',
): number {
  return [...reports.values()].reduce((sum, report) => sum + (report[field] ?? 0), 0)
}

async function outcome(run: StartedRedrive, moved: number, visit: Visit): Promise<Content> {
  const succeeded = total(run, 'completed')
  const advanced = total(run, 'advanced')
  const pending = total(run, 'moved') - succeeded - advanced - total(run, 'failedAgain')
  const { count } = run.plan
  const further = advanced > 0 ? ` ${counted(advanced, 'job')} got further, and will continue.` : ''
  const relatives = moved - total(run, 'moved')
  const result =
    relatives > 0
      ? `${counted(moved, 'dead letter')} were retried, including ${counted(relatives, 'parent or child job')}. Of the ${formatCount(count)} selected, ${formatCount(succeeded)} succeeded.${further}`
      : `${formatCount(succeeded)} of ${counted(count, 'message')} succeeded.${further}`
  const problems = [...problemsOf(run), ...(await leftovers(run, visit))]
  if (problems.length === 0 && succeeded + advanced === count)
    return notice('good', tag('strong', `Finished: ${result}`))
  return notice(
    'warning',
    tag('strong', `Incomplete: ${result}`),
    problems.map((problem) => tag('p', problem)),
    pending > 0 && tag('p', `${counted(pending, 'requeued message')} had no outcome yet and stayed queued.`),
    planAgain(visit),
  )
}

/** Reports what still matches the selection: a plan is limited in size, and leaves out later dead letters. */
async function leftovers({ plan }: StartedRedrive, visit: Visit): Promise<readonly string[]> {
  try {
    const { groups, cutOff } = await readRemaining(visit)
    const count = countLetters(groups) - (plan.skippedCount ?? 0)
    const left = `${cutOff.length > 0 ? 'over ' : ''}${counted(count, 'dead letter')}`
    return count <= 0 ? [] : [`This selection still has ${left}.`]
  } catch (error) {
    return [`The remaining dead letters could not be counted: ${messageOf(error)}`]
  }
}

async function storedProgress(id: string, visit: Visit): Promise<View> {
  const [entry, { groups, cutOff }] = await Promise.all([findAudited(visit, id), readRemaining(visit)])
  const left = countLetters(groups)
  return {
    ...frame,
    refreshMs,
    content: [
      notice(
        'info',
        tag(
          'strong',
          entry === undefined
            ? 'This redrive is not among the recent actions; it may be about to start.'
            : 'Another instance started this redrive.',
        ),
        tag(
          'p',
          'These counts come from the storage. If they do not change for a minute, the redrive has ended.',
        ),
        left > 0 && planAgain(visit),
      ),
      card(
        'Progress',
        tag(
          'div.stats',
          stat('Requeued', entry?.count ?? '–'),
          stat(
            'Matching dead letters',
            cutOff.length > 0 ? `over ${formatCount(left)}` : left,
            urlOf('dead-letters'),
          ),
        ),
      ),
      entry && approvalCard(id, entry, visit),
    ],
  }
}

function planAgain(visit: Visit): Content {
  return actionLink(visit, urlOf('redrive', selectionOf(visit)), 'Plan the rest…')
}

function approvalCard(
  id: string,
  { actor, reason }: Pick<StartedRedrive, 'actor' | 'reason'>,
  visit: Visit,
): Content {
  const { key, message, list } = selectionOf(visit)
  return card(
    'Approval',
    facts({
      Selection: list && listSummary(list),
      'Ordering key': searchLink(key),
      Message: message?.split(' ').map((one) => tag('p', searchLink(one))),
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

/** A redrive includes cancelled messages only by id or cause. */
async function readRemaining(visit: Visit): ReturnType<typeof readCauses> {
  const filter = await readFilter(visit, selectionOf(visit))
  const causes = await readCauses(visit, filter)
  return (filter.messageIds ?? filter.groups) && filter.leaveSetAside !== true
    ? causes
    : { ...causes, groups: withoutCancelled(causes.groups) }
}
