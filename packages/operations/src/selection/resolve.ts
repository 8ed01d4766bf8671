/* Translates a selection into the filter of a store. Lists, counts and actions all do this here, so they cannot disagree. */
import type { Axis, MessageState, WorkFilter } from '@litebus/core/adapter'
import { cancelledByOperator, defaultGroup, keyOfGroupCopy, statesOfOutcomes } from '@litebus/core/internal'
import { groupIdOf } from '@litebus/redrive/internal'
import { ifDenied } from '../families/denial.ts'
import type { Context } from '../options.ts'
import { inEachStore } from '../partitions/each-store.ts'
import type { MessageSelection } from '../service-types.ts'
import type { Loose, State } from './criteria.ts'
import { entriesOf, textFields, timeFields } from './fields.ts'

/** A validated selection. */
export type Selection = Loose<MessageSelection>

/** The filter of a store, with the criteria that no store can apply. */
export interface Selector extends WorkFilter, Pick<Selection, 'error' | 'why' | 'activity' | 'payload'> {
  /** The category of the last failure, if only that tells the selected cause from another. */
  readonly category?: string | undefined
}

/** The states of the messages that have not ended. */
export const unfinishedStates: readonly MessageState[] = ['awaiting', 'leased', 'retryScheduled']

/** Translates a selection. Other fields of a request are dropped. */
export async function resolveSelection(
  context: Context,
  axis: Axis,
  selection: Selection,
): Promise<Selector> {
  const { idempotencyKey, cause, ids, outcome, error, why, activity, payload } = selection
  const ofCause = cause === undefined ? {} : await resolveCause(context, axis, cause, selection)
  const named = [selection.state ?? impliedState(selection) ?? []].flat()
  // Whoever asks for the reason, outcome, code or cause of a cancellation wants to see cancelled messages.
  const asksForCancelled =
    [why, outcome].includes('cancelled') || [error, ofCause.failureCode].includes(cancelledByOperator.code)
  const hasFailed = named.includes('parked')
  const hasCancelled = named.includes('cancelled') || (hasFailed && asksForCancelled)
  const states = [...new Set(named.map((state) => (state === 'cancelled' ? 'parked' : state)))]
  return {
    ...Object.fromEntries(storedFields.map((name) => [name, selection[name]])),
    ...{ ids, outcome, why, activity, payload },
    state: states.length > 1 ? states : states[0],
    parked: hasFailed === hasCancelled ? undefined : hasFailed ? 'failed' : 'cancelled',
    idempotencyKeys:
      idempotencyKey === undefined
        ? undefined
        : (await readLineages(context)).map((lineage) => keyOfGroupCopy(idempotencyKey, lineage)),
    ...ofCause,
  }
}

/** The fields that a store applies as they are given. */
const storedFields = [...entriesOf(textFields), ...entriesOf(timeFields)]
  .map(([name]) => name)
  .filter((name) => name !== 'idempotencyKey' && name !== 'cause')

/** The states in which the messages of a selector can be. Undefined for any. */
export function statesOf({ state, ids, outcome }: WorkFilter): readonly MessageState[] | undefined {
  if (state !== undefined) return [state].flat()
  if (outcome !== undefined) return statesOfOutcomes[outcome]
  return ids === undefined ? unfinishedStates : undefined
}

function impliedState({ outcome, why, cause, handledFrom, handledBefore }: Selection): State | undefined {
  const [only, other] = outcome === undefined ? [] : statesOfOutcomes[outcome]
  if (only !== undefined && other === undefined) return only
  if ((handledFrom ?? handledBefore) !== undefined) return 'succeeded'
  if (why === 'cancelled') return why
  return cause !== undefined || why === 'deadLettered' || why === 'setAside' ? 'parked' : undefined
}

/** The id of a cause is a hash, which a store cannot search for. */
async function resolveCause(
  { storage }: Context,
  axis: Axis,
  id: string,
  { contract, group }: Selection,
): Promise<Selector> {
  const search = {
    contracts: contract === undefined ? undefined : [contract],
    groups: group === undefined ? undefined : [group],
  }
  const causes = await storage[axis].deadLetters.count(search, { maxErrors: 0 })
  const cause = causes.find(
    (one) =>
      groupIdOf({
        place: axis,
        origin: axis,
        contract: one.contractName,
        failure: one,
        ...(one.group !== defaultGroup && { handlerGroup: one.group }),
      }) === id,
  )
  if (cause === undefined) return { ids: [] }
  const { contractName, code, category } = cause
  const alike = causes.filter(
    (one) => one.contractName === contractName && one.group === cause.group && one.code === code,
  )
  return {
    contract: contractName,
    group: cause.group,
    failureCode: code,
    category: alike.length > 1 ? category : undefined,
  }
}

/** The row of a handler group stores its idempotency key with a prefix, which names the first group that had the handler. */
export async function readLineages(context: Context): Promise<string[]> {
  const found = await inEachStore(context, async ({ storage }) => {
    const { subscriptions, lineages = [] } = await storage.subscriptions.read()
    return [...subscriptions, ...lineages].map(({ group, lineage = group }) => lineage)
  }).catch(ifDenied(context, []))
  return [...new Set([defaultGroup, ...found.flat()])]
}
