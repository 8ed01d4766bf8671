import type { ExplainedMessage, MessageDetails, MessageSelection, MessageSummary } from '@litebus/operations'
import { repairOf, stepWaitOf } from '@litebus/processing/internal'
import { button, notice, urlOf, type Query } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { isRetryingStep, redriveLink } from '../ui/messages.ts'
import type { Visit } from '../visit.ts'
import { actionNames, catalog, permissionsFor, type ActionName } from './catalog.ts'
import { selectionUrl } from './selection.ts'
import { signalPermissions } from './signal.ts'
import { unchosenStep } from './step-choice.ts'
import { stepRerunUrl } from './step-rerun.ts'

function isOffered({ access }: Visit, name: ActionName): boolean {
  return permissionsFor(name).every((one) => access.permissions.includes(one))
}

/** A link to the preview of an action, for users who may perform it. */
export function offer(visit: Visit, name: ActionName, query: Query): Content {
  return (
    isOffered(visit, name) &&
    button(urlOf(name, query), `${catalog[name].label}…`, catalog[name].isDestructive)
  )
}

/** The actions that get a message out of its present state. */
export function messageActions(
  visit: Visit,
  {
    message,
    reason,
    rerunFrom,
    timedOutWait,
  }: ExplainedMessage & Pick<MessageDetails, 'rerunFrom' | 'timedOutWait'>,
): Content[] {
  const { axis, id, state, orderingKey } = message
  const on = (name: ActionName): Content => offer(visit, name, { axis, id })
  if (state === 'succeeded')
    return axis === 'inbox' &&
      message.bytes !== undefined &&
      message.rerunId === undefined &&
      message.outcome !== 'cancelled'
      ? [offer(visit, 'rerun', { axis, id })]
      : []
  const repair = repairOf(message, rerunFrom)
  const hasBoth = timedOutWait !== undefined
  const fromStep = (hasBoth || repair === 'chooseStep') && stepRerunUrl(visit, message, unchosenStep)
  if (state === 'parked')
    return [
      fromStep && button(fromStep, 'Rerun from a step…'),
      (hasBoth || repair === 'redrive') && redriveLink(visit, message, reason),
      orderingKey !== undefined && reason?.detail !== 'setAside' && on('skip'),
      on('correct'),
    ]
  return [canRunEarlier(visit, message) && on('runNow'), on('cancel')]
}

/**
 * Reads how the dead letters among some messages have ended, and returns a function that adds that `outcome`. A store leaves it
 * out of a message that blocks others, but {@link messageActions} needs it to recognize a cancelled workflow.
 */
export async function readOutcomes(
  { operations, read }: Visit,
  messages: readonly MessageSummary[],
): Promise<(message: MessageSummary) => MessageSummary> {
  const ids = messages.filter(({ axis, state }) => axis === 'inbox' && state === 'parked').map(({ id }) => id)
  const page = ids.length > 0 ? await read(operations.messages({ ids, limit: ids.length })) : undefined
  return (message) =>
    page?.items.find(({ message: { axis, id } }) => axis === message.axis && id === message.id)?.message ??
    message
}

function canRunEarlier({ now }: Visit, message: ExplainedMessage['message']): boolean {
  return message.state !== 'leased' && Number(message.dueAt) > now && canEndWait(message)
}

/** Of the waits of a step, only a backoff can be ended early. */
function canEndWait(message: ExplainedMessage['message']): boolean {
  return stepWaitOf(message) === undefined || isRetryingStep(message)
}

/** A link to the plan that stores a signal for the redrive of a workflow. */
export function keptSignalLink(visit: Visit, { message }: MessageDetails): Content {
  const { axis, id, state, step } = message
  return (
    state === 'parked' &&
    step !== undefined &&
    maySignal(visit) &&
    button(urlOf('signals', { axis, id, 'keep-if-failed': 'on' }), 'Signal…')
  )
}

function maySignal({ access }: Visit): boolean {
  return signalPermissions.every((one) => access.permissions.includes(one))
}

const actionsByState: Record<NonNullable<MessageSelection['state']>, readonly ActionName[]> = {
  awaiting: ['runNow', 'cancel', 'purge'],
  retryScheduled: ['runNow', 'cancel', 'purge'],
  leased: ['cancel'],
  parked: ['skip', 'purge'],
  succeeded: ['rerun', 'purge'],
}

/** An action on the messages of a list. */
interface ListAction {
  readonly page: ActionName | 'signals' | 'redrive'
  readonly label: string
  readonly labelForAll?: string
  readonly isDestructive?: boolean | undefined
  /** The choices with which its plan begins. */
  readonly query?: Query
}

/** The actions that a user may take on a list, given its first page. */
function listActions(
  visit: Visit,
  selection: MessageSelection,
  items: readonly ExplainedMessage[],
): ListAction[] {
  const messages = items.map(({ message }) => message)
  const namesFor = ({ state }: ExplainedMessage['message']): readonly ActionName[] =>
    actionsByState[selection.state ?? (state === 'parked' || state === 'succeeded' ? state : 'awaiting')]
  const names = [...new Set(messages.flatMap(namesFor))]
    .filter((name) => isOffered(visit, name))
    .filter((name) => name !== 'rerun' || (selection.axis === 'inbox' && selection.outcome !== 'cancelled'))
    .filter((name) => name !== 'runNow' || messages.some(canEndWait))
  const hasSteps = messages.some(
    (one) => one.step !== undefined && one.state !== 'leased' && repairOf(one) !== 'none',
  )
  const canTakeSignal = messages.some(
    (one) => one.step && (one.step.activity === 'signal' || one.state === 'parked'),
  )
  const actions: (ListAction | false)[] = [
    canTakeSignal && maySignal(visit) && { page: 'signals', label: 'Signal' },
    hasSteps &&
      isOffered(visit, 'rerun') &&
      !names.includes('rerun') && {
        page: 'rerun',
        label: 'Rerun from a step',
        labelForAll: 'Rerun all from a step',
        query: { 'from-step': unchosenStep },
      },
    ...names.map((page) => ({
      ...catalog[page],
      page,
      ...(page === 'runNow' && { labelForAll: 'Run all now' }),
    })),
  ]
  return actions.filter((action) => action !== false)
}

/** The actions on all messages of a selection, given its first page. A whole store is not a selection. */
export function selectionActions(
  visit: Visit,
  selection: MessageSelection,
  items: readonly ExplainedMessage[],
): Content[] {
  if (Object.values({ ...selection, axis: undefined }).every((value) => value === undefined)) return []
  const { ids, group, contract, state, why, activity, outcome } = selection
  // Without a state, a rerun from a step would also take the finished workflows, which the list does not show.
  const isAsListed = ({ query }: ListAction): boolean =>
    query?.['from-step'] === undefined || (state ?? ids ?? why ?? activity ?? outcome) !== undefined
  return listActions(visit, selection, items)
    .filter(
      ({ page }) => (page !== 'rerun' && page !== 'signals') || (ids ?? group ?? contract) !== undefined,
    )
    .filter(isAsListed)
    .map(({ page, label, labelForAll = `${label} all`, query, isDestructive }) =>
      button(selectionUrl(page, selection, query), `${labelForAll}…`, isDestructive),
    )
}

/** The buttons and fields that lead from the selected rows of a list to a plan; undefined if the user has no action. */
export function rowActions(
  visit: Visit,
  selection: MessageSelection,
  items: readonly ExplainedMessage[],
): Content {
  const { axis, state } = selection
  const actions = listActions(visit, selection, items)
  if (
    visit.access.permissions.includes('act') &&
    items.some(({ message }) => message.state === 'parked' && repairOf(message) === 'redrive')
  )
    actions.unshift({ page: 'redrive', label: 'Redrive' })
  if (actions.length === 0) return undefined
  // With the state of the list, a plan leaves out the rows that have moved on since.
  const fields = { axis, place: axis, state, message: ' ', ...actions.find(({ query }) => query)?.query }
  return [
    actions.map(({ page, label, isDestructive }) =>
      element(
        isDestructive === true ? 'button.danger' : 'button',
        { name: 'page', value: page },
        `${label}…`,
      ),
    ),
    Object.entries(fields).map(
      ([name, value]) => value !== undefined && element('input', { type: 'hidden', name, value }),
    ),
  ]
}

/** The result of the action that has led to this page. */
export function resultNotice({ query }: Visit): Content {
  const name = [...actionNames, 'signal' as const].find((one) => one === query.get('done'))
  if (name === undefined || query.has('after')) return undefined
  const { noun, effect } = name === 'signal' ? { noun: 'signal', effect: 'sent' } : catalog[name]
  const cleaningUp = Number(query.get('cleaning-up'))
  const more = cleaningUp > 0 ? ` Workflows among them that now clean up: ${String(cleaningUp)}.` : ''
  const relatives = Number(query.get('relatives'))
  const missed = Number(query.get('missed'))
  return notice(
    missed > 0 ? 'warning' : 'good',
    tag('strong', `Done: ${counted(Number(query.get('changed')), noun)} ${effect}.${more}`),
    relatives > 0 && tag('p', `That includes ${counted(relatives, 'child job')}.`),
    missed > 0 &&
      tag(
        'p',
        `${counted(missed, noun)} no longer matched. Repeat the action only for those that it has missed.`,
      ),
  )
}
