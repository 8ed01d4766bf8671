import { stepWaitOf } from '@litebus/core/internal'
import type { ExplainedMessage, MessageDetails, MessageSelection } from '@litebus/operations'
import { button, notice, urlOf, type Query } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { redriveLink } from '../ui/messages.ts'
import type { Visit } from '../visit.ts'
import { actionNames, catalog, permissionsFor, type ActionName } from './catalog.ts'
import { selectionUrl } from './selection.ts'
import { stepRerunUrl } from './step-rerun.ts'

/** The plan of a rerun starts with all follow-ups withheld. */
const sendNothing = { send: '' }

function isOffered({ work, access }: Visit, name: ActionName): boolean {
  return work !== undefined && permissionsFor(name).every((one) => access.permissions.includes(one))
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
  { message, reason, rerunFrom }: ExplainedMessage & Pick<MessageDetails, 'rerunFrom'>,
): Content[] {
  const { axis, id, state, orderingKey, step } = message
  const on = (name: ActionName): Content => offer(visit, name, { axis, id })
  if (state === 'succeeded')
    return axis === 'inbox' && message.bytes !== undefined && message.rerunId === undefined
      ? [offer(visit, 'rerun', { axis, id, ...sendNothing })]
      : []
  const isFinal = step?.activity === 'failedFinally'
  const failed = isFinal ? step.name : rerunFrom
  const fromStep = failed && stepRerunUrl(visit, message, failed)
  if (state === 'parked')
    return [
      fromStep && button(fromStep, 'Rerun from the failed step…'),
      !isFinal && redriveLink(visit, message),
      orderingKey !== undefined && reason?.detail !== 'setAside' && on('skip'),
      on('correct'),
    ]
  return [canRunEarlier(visit, message) && on('runNow'), on('cancel')]
}

function canRunEarlier({ now }: Visit, message: ExplainedMessage['message']): boolean {
  return message.state !== 'leased' && Number(message.dueAt) > now && stepWaitOf(message) === undefined
}

const actionsByState: Record<NonNullable<MessageSelection['state']>, readonly ActionName[]> = {
  awaiting: ['runNow', 'cancel', 'purge'],
  retryScheduled: ['runNow', 'cancel', 'purge'],
  leased: ['cancel'],
  parked: ['skip', 'purge'],
  succeeded: ['rerun', 'purge'],
}

/** The actions that a user may take on a list, given its first page. */
function listActions(
  visit: Visit,
  { state }: MessageSelection,
  items: readonly ExplainedMessage[],
): ActionName[] {
  const stateOf = ({ message }: ExplainedMessage): keyof typeof actionsByState =>
    state ?? (['parked', 'succeeded'].includes(message.state) ? message.state : 'awaiting')
  return [...new Set(items.flatMap((item) => actionsByState[stateOf(item)]))]
    .filter((name) => isOffered(visit, name))
    .filter((name) => name !== 'rerun' || items[0]?.message.axis === 'inbox')
    .filter((name) => name !== 'runNow' || items.some((one) => stepWaitOf(one.message) === undefined))
}

/** The actions on all messages of a selection, given its first page. A whole store is not a selection. */
export function selectionActions(
  visit: Visit,
  selection: MessageSelection,
  items: readonly ExplainedMessage[],
): Content[] {
  if (Object.values({ ...selection, axis: undefined }).every((value) => value === undefined)) return []
  const canRerun = (selection.ids ?? selection.group ?? selection.contract) !== undefined
  return listActions(visit, selection, items)
    .filter((name) => name !== 'rerun' || canRerun)
    .map((name) =>
      button(
        selectionUrl(name, selection, name === 'rerun' ? sendNothing : {}),
        name === 'runNow' ? 'Run all now…' : `${catalog[name].label} all…`,
        catalog[name].isDestructive,
      ),
    )
}

/** The buttons and fields that lead from the selected rows of a list to a plan; undefined if the user has no action. */
export function rowActions(
  visit: Visit,
  selection: MessageSelection,
  items: readonly ExplainedMessage[],
): Content {
  const { axis, state } = selection
  const submit = (page: string, label: string, isDestructive = false): Content =>
    element(isDestructive ? 'button.danger' : 'button', { name: 'page', value: page }, `${label}…`)
  const offered = [
    visit.access.permissions.includes('act') &&
      items.some(({ message }) => message.state === 'parked') &&
      submit('redrive', 'Redrive'),
    ...listActions(visit, selection, items).map((name) =>
      submit(name, catalog[name].label, catalog[name].isDestructive),
    ),
  ].filter(Boolean)
  // With the state of the list, a plan leaves out the rows that have moved on since.
  const fields = Object.entries({ axis, place: axis, state, message: ' ', ...sendNothing }).map(
    ([name, value]) => value !== undefined && element('input', { type: 'hidden', name, value }),
  )
  return offered.length === 0 ? undefined : [offered, fields]
}

/** The result of the action that has led to this page. */
export function resultNotice({ query }: Visit): Content {
  const name = actionNames.find((one) => one === query.get('done'))
  if (name === undefined || query.has('after')) return undefined
  const { noun, effect } = catalog[name]
  const cleaningUp = Number(query.get('cleaning-up'))
  const more = cleaningUp > 0 ? ` Workflows among them that now clean up: ${String(cleaningUp)}.` : ''
  return notice(
    'good',
    tag('strong', `Done: ${counted(Number(query.get('changed')), noun)} ${effect}.${more}`),
  )
}
