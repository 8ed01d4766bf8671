/* The buttons that lead to plans. Each stands for an action that the operations API has allowed for a message. */
import type {
  ExplainedMessage,
  MessageAction,
  MessageSelection,
  MessageSummary,
  Page,
} from '@litebus/operations'
import { button, buttons, hiddenField, urlOf, type Query } from '../ui/components.ts'
import { element, type Content } from '../ui/elements.ts'
import type { Visit } from '../visit.ts'
import { catalog, permissionsFor, type ActionName } from './catalog.ts'
import { selectionUrl, unfinished, type Filters, isOfUnfinished } from './selection.ts'
import { stepChoiceRoute, unchosenStep } from './step-choice.ts'

/** Whether a user may perform an action. */
export function mayPerform({ access }: Visit, action: ActionName | MessageAction): boolean {
  return permissionsFor(action === 'rerunFromStep' ? 'rerun' : action).every((one) =>
    access.permissions.includes(one),
  )
}

/** A link to the preview of an action, for users who may perform it. */
export function offer(visit: Visit, name: ActionName, query: Query): Content {
  return (
    mayPerform(visit, name) &&
    button(urlOf(name, query), `${catalog[name].label}…`, catalog[name].isDestructive)
  )
}

/** How an action on messages is offered. */
interface Offer {
  readonly page: string
  readonly label: string
  readonly labelForAll?: string
  readonly isDestructive?: boolean | undefined
  /** The choices with which its plan begins. */
  readonly query?: Query
}

function offerOf(action: MessageAction): Offer {
  if (action === 'signal') return { page: 'signals', label: 'Signal' }
  if (action === 'rerunFromStep')
    return {
      page: 'rerun',
      label: 'Rerun from a step',
      labelForAll: 'Rerun all from a step',
      query: { 'from-step': unchosenStep },
    }
  return { ...catalog[action], page: action, ...(action === 'runNow' && { labelForAll: 'Run all now' }) }
}

/** The actions that apply to a message. */
export function messageActions(
  visit: Visit,
  { message, reason, allowedActions }: ExplainedMessage,
): Content[] {
  const { axis, id, state, orderingKey, group, tenantId: tenant = '' } = message
  // All dead letters of an ordering key are redriven together, to keep their order. One that blocks nothing has left that order.
  const ofKey: Filters = { axis, state: 'parked', orderingKey, group, tenant }
  const more: Partial<Record<MessageAction, Query>> = {
    rerunFromStep: { again: 'on' },
    signal: state === 'parked' ? { 'keep-if-failed': 'on' } : {},
  }
  return allowedActions
    .filter((action) => mayPerform(visit, action))
    .map((action) => {
      const { page, label, isDestructive, query } = offerOf(action)
      const isOfKey = action === 'redrive' && orderingKey !== undefined && reason?.detail !== 'setAside'
      return button(
        selectionUrl(page, isOfKey ? ofKey : { axis, ids: [id] }, { ...query, ...more[action] }),
        `${label}…`,
        isDestructive,
      )
    })
}

/** Reads the actions of messages that a page knows only as the blockers of others. Returns the function that offers them. */
export async function readActions(
  visit: Visit,
  messages: readonly MessageSummary[],
): Promise<(message: MessageSummary) => Content> {
  const items: ExplainedMessage[] = []
  for (const [axis, some] of Map.groupBy(messages, (one) => one.axis))
    items.push(
      ...(await visit.operations.messages({ axis, ids: some.map(({ id }) => id), limit: 1000 })).items,
    )
  return ({ axis, id, partition }) => {
    const item = items.find(
      ({ message }) => message.axis === axis && message.id === id && message.partition === partition,
    )
    return item && buttons(...messageActions(visit, item))
  }
}

/** The actions that a user may take on some of the messages of a list. A correction is made for one message at a time. */
function listActions(visit: Visit, items: readonly ExplainedMessage[]): MessageAction[] {
  const order = ['redrive', 'signal', 'rerunFromStep', 'rerun', 'runNow', 'cancel', 'skip', 'purge'] as const
  return order.filter(
    (action) =>
      mayPerform(visit, action) && items.some(({ allowedActions }) => allowedActions.includes(action)),
  )
}

/** The actions on all messages of a selection, given its first page. A whole store is not a selection. */
export function selectionActions(
  visit: Visit,
  selection: MessageSelection,
  { items, next }: Page<ExplainedMessage>,
): Content[] {
  if (Object.values({ ...selection, axis: undefined }).every((value) => value === undefined)) return []
  const { ids, group, contract, state } = selection
  const actions = listActions(visit, items).filter((action) => {
    // A redrive takes a skipped dead letter only by its id.
    if (action === 'redrive')
      return (
        ids !== undefined ||
        items.some(
          ({ reason, allowedActions }) => allowedActions.includes(action) && reason?.isSkipped !== true,
        )
      )
    return !['rerun', 'rerunFromStep', 'signal'].includes(action) || (ids ?? group ?? contract) !== undefined
  })
  // Later pages may have dead letters that a redrive helps.
  if (
    state === 'parked' &&
    next !== undefined &&
    !actions.includes('redrive') &&
    mayPerform(visit, 'redrive')
  )
    actions.unshift('redrive')
  return actions
    .map(offerOf)
    .map(({ page, label, labelForAll = `${label} all`, query, isDestructive }) =>
      button(
        selectionUrl(page, selection, { ...query, ...statesOfList(selection) }),
        `${labelForAll}…`,
        isDestructive,
      ),
    )
}

/** With the states of its list, a plan leaves out the messages that have moved on since, and those that the list does not show. */
function statesOfList(selection: MessageSelection): Query {
  const { state, outcome } = selection
  return { state: isOfUnfinished(selection) ? unfinished : state && [state].flat().join(), outcome }
}

/** The buttons and fields that lead from the selected rows of a list to a plan; undefined if the user has no action. */
export function rowActions(
  visit: Visit,
  selection: MessageSelection,
  items: readonly ExplainedMessage[],
): Content {
  const offers = listActions(visit, items).map(offerOf)
  if (offers.length === 0) return undefined
  const fields = { axis: selection.axis, ...statesOfList(selection), message: ' ' }
  return [
    offers.map(({ page, label, isDestructive, query }) =>
      element(
        isDestructive === true ? 'button.danger' : 'button',
        { name: 'page', value: query === undefined ? page : stepChoiceRoute },
        `${label}…`,
      ),
    ),
    Object.entries(fields).map(([name, value]) => value !== undefined && hiddenField(name, value)),
  ]
}
