import type { Action } from '@litebus/operations'
import { HttpError } from '../http/errors.ts'
import { timeOf } from '../http/form.ts'
import {
  actionForm,
  buttons,
  button,
  countField,
  currentUrl,
  detail,
  link,
  notice,
  reasonField,
  urlOf,
} from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { selectionFacts } from '../ui/filters.ts'
import { counted, formatCount, formatTime } from '../ui/format.ts'
import { searchLink } from '../ui/messages.ts'
import { choiceOnRequest, planCard, planLayout, selectionSummary, type PlanRows } from '../ui/plan.ts'
import type { View, Visit } from '../visit.ts'
import { approvalOf, confirmationUrl, needsCount } from './approval.ts'
import { catalog, type ActionName } from './catalog.ts'
import { rerunChoices, rerunOf } from './rerun.ts'
import { readSelection, selectionUrl } from './selection.ts'
import { selectedCard } from './selected-messages.ts'
import { stepChoicePage, unchosenStep } from './step-choice.ts'
import { plannedSteps, stepRerunOf, stepSubject } from './step-rerun.ts'

type Name = Exclude<ActionName, 'correct'>
type Request = Exclude<Action, { action: 'correct' | 'signal' | 'send' }>

/** Shows what an action would do, with the form that confirms it. */
export async function previewPage(name: Name, visit: Visit): Promise<View> {
  const { query, read, now } = visit
  const { operations } = visit
  const { label, noun, effect, appliesTo, isDestructive } = catalog[name]
  const request = requestOf(name, query, () => new Date(now))
  const ofStep = name === 'rerun' ? stepRerunOf(query) : undefined
  if (ofStep?.fromStep === unchosenStep) return stepChoicePage(visit)
  const plan = await read(operations.preview(request))
  const { count, countedAt, notes, sent = [], steps = [], refusal, cleaningUp } = plan
  const relatives = plan.relatives ?? 0
  // The audit counts the child jobs too, so every page does.
  const total = count + relatives
  const isEmpty = count === 0 && appliesTo !== undefined
  const isRefused = refusal !== undefined
  return {
    heading: ofStep ? 'Rerun from a step' : label,
    content: planLayout(
      [
        planCard(
          `${counted(total, noun)} would be ${effect}${relatives === 0 ? '' : `: ${formatCount(count)} selected, and ${counted(relatives, 'child job')}`}.`,
          {
            ...(ofStep ? await stepSubject(visit, ofStep) : subjectOf(request)),
            ...(name === 'rerun' && rerunChoices(visit, sent, notes)),
            ...(name === 'runSchedule' && {
              'If it has run before': choiceOnRequest(visit, 'again', notes, 'Leave it', 'Run'),
            }),
            ...(name === 'runNow' && { 'Delayed messages': delayChoice(visit, notes) }),
            ...(name === 'cancel' && { Cleanup: cleanupChoice(query, cleaningUp) }),
          },
          notes,
          isEmpty && !ofStep && !isRefused && notice('info', `This action applies only to ${appliesTo}.`),
        ),
        ofStep && plannedSteps(visit, ofStep, steps),
        await selectedCard(visit, readSelection(query), plan.unmatchedIds),
      ],
      !isEmpty &&
        !isRefused &&
        actionForm(
          await confirmationUrl(visit, query, { count, countedAt, total }),
          // A bare "Cancel" would read as leaving the form.
          { label: name === 'cancel' ? `${label} ${counted(total, noun)}` : label, isDestructive },
          name === 'moveTimer' && timeField(now),
          reasonField(visit),
          needsCount(name, total) && countField(total),
        ),
    ),
  }
}

/** Performs an action on no more messages than its preview has counted. */
export async function confirmAction(name: Name, visit: Visit, form: URLSearchParams): Promise<string> {
  const { query } = visit
  const { operations } = visit
  const approval = await approvalOf(name, visit, form)
  const request = requestOf(name, query, () => timeOf(form))
  const { axis, ids } = readSelection(query)
  const { count, cleaningUp, relatives = 0 } = await operations.act(request, approval)
  if (count === 0 && catalog[name].appliesTo !== undefined)
    throw new HttpError(409, 'The action no longer applies to any of these messages. Nothing was changed.')
  const missed = (approval.limit ?? count) - count
  const result = {
    done: name,
    changed: String(count + relatives),
    relatives: relatives > 0 ? String(relatives) : undefined,
    'cleaning-up': cleaningUp?.toString(),
    missed: missed > 0 ? String(missed) : undefined,
  }
  return ids?.length === 1 && name !== 'purge'
    ? urlOf('message', { axis, id: ids[0], ...result })
    : urlOf('audit', result)
}

/** Offered if the plan has left out messages that have not failed. */
function delayChoice(visit: Visit, notes: readonly string[]): Content {
  return notes.some((note) => note.includes('(--why delayed)')) && !visit.query.get('why')
    ? buttons(button(currentUrl(visit, { why: 'delayed' }), 'Start early'))
    : undefined
}

/** Offered if the plan has a workflow that cleans up, or after the choice. */
function cleanupChoice(query: URLSearchParams, cleaningUp: number | undefined): Content {
  const other = new URLSearchParams(query)
  if (query.has('no-cleanup')) {
    other.delete('no-cleanup')
    return tag('p', 'No workflow cleans up. ', link(`?${other.toString()}`, 'Let them clean up'))
  }
  other.set('no-cleanup', 'on')
  return cleaningUp === undefined ? undefined : link(`?${other.toString()}`, 'Cancel without cleanup')
}

function requestOf(action: Name, query: URLSearchParams, time: () => Date): Request {
  const { contract = '', key = '', group = '', name = '', saga = '', tenant } = Object.fromEntries(query)
  if (action === 'moveTimer') return { action, contract, key, tenant, to: time() }
  if (action === 'cancelTimer') return { action, contract, key, tenant }
  if (action === 'endSaga') return { action, saga, key, tenant }
  if (action === 'runSchedule') return { action, name, again: query.get('again') === 'on' || undefined }
  if (action === 'unsubscribe') return { action, contract, group }
  if (action === 'rerun') return { action, ...(stepRerunOf(query) ?? rerunOf(query)) }
  if (action === 'cancel' && query.has('no-cleanup'))
    return { action, ...readSelection(query), cleanup: false }
  return { action, ...readSelection(query) }
}

function subjectOf(request: Request): PlanRows {
  if ('name' in request) return { Schedule: request.name }
  if ('saga' in request) return { Saga: request.saga, Key: searchLink(request.key), Tenant: request.tenant }
  if ('key' in request)
    return { Timer: searchLink(request.key), Contract: request.contract, Tenant: request.tenant }
  if (request.action === 'unsubscribe') return { Contract: request.contract, Group: request.group }
  const { action, ...rest } = request
  const selection = { ...rest, cleanup: undefined }
  const { ids, state = action === 'skip' ? 'parked' : action === 'rerun' ? 'succeeded' : undefined } =
    selection
  return {
    Selection: selectionSummary(
      selectionFacts({ ...selection, state }),
      ids,
      link(selectionUrl('messages', { ...selection, state }), 'Show the selection'),
    ),
  }
}

function timeField(now: number): Content {
  return tag(
    'label',
    'New time in UTC',
    element('input', { type: 'datetime-local', name: 'to', step: 1, required: true }),
    detail(`It is now ${formatTime(new Date(now))}. With an earlier time, the timer fires at once.`),
  )
}
