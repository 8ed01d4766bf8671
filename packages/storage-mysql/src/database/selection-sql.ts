/* An operator's filter as SQL, on the tables `queue` (as `q`), `message` and `side`. */
import type { MessageOutcome, MessageState } from '@litebus/core/adapter'
import {
  cancelledByOperator,
  defaultGroup,
  isLookup,
  isUuid,
  type RowSelection,
} from '@litebus/core/internal'
import { Line, State } from '../schema/tables.ts'
import { allOf, binary, isAmong, literal, micros, nameOf, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { tenantOfRow } from '../sql/tenant-column.ts'

export const isDead: string = isAmong('state', [State.dead, State.aside], literal)

/** A lease that has expired counts as a scheduled retry, even before a lease call has noticed it. */
export const stateName: string = `CASE WHEN state = ${literal(State.done)} THEN 'succeeded' WHEN ${isDead} THEN 'parked'
  WHEN state = ${literal(State.leased)} AND COALESCE(renewed_until, place) > ${now} THEN 'leased'
  WHEN attempts > 0 THEN 'retryScheduled' ELSE 'awaiting' END`

/** The lines of the rows that wait or are leased. */
export const unfinishedLines: readonly number[] = [
  Line.high,
  Line.normal,
  Line.low,
  Line.lost,
  Line.blocked,
  Line.asleep,
  Line.leased,
]

/** The lines in which a message of each state can be. They let the index pass over the messages of other states. */
export const linesOf: Readonly<Record<MessageState, readonly number[]>> = {
  awaiting: unfinishedLines,
  retryScheduled: unfinishedLines,
  leased: [Line.leased],
  parked: [Line.ended, Line.handover, Line.dead],
  succeeded: [Line.ended, Line.handover, Line.done, Line.stripped],
}

/** `index` is the index by which the queue is read. By default, the optimizer chooses. */
export function joined({ queue, message, side }: Tables, index?: string): string {
  const second =
    index === undefined
      ? `JOIN ${message} m`
      : `FORCE INDEX (${index}) STRAIGHT_JOIN ${message} m FORCE INDEX (PRIMARY)`
  return `${queue} q ${second} USING (id) LEFT JOIN ${side} s USING (seq)`
}

/**
 * The FROM clause for a selection in a single statement. The optimizer would read a whole table in the order of its primary
 * key, to avoid sorting the few rows among it that have not succeeded.
 */
export function sourceOf(t: Tables, selection: RowSelection): string {
  const { ids, states } = selection
  if (ids !== undefined) return joined(t, 'id')
  return joined(t, !isLookup(selection) && states?.includes('succeeded') === false ? 'line' : undefined)
}

/** Whether a JSON document that this storage has written contains a piece. No string value can, since its quotes are escaped. */
export function hasJson(column: string, piece: string): string {
  return `COALESCE(LOCATE(${literal(piece)}, ${column}), 0) > 0`
}

/** Whether the current step of a job is a sleep, or a wait for a signal or for children. */
export const isWaitingWorkflow: string = `(${['sleep', 'signal', 'children'].map((activity) => hasJson('job', `"activity":"${activity}"`)).join(' OR ')})`

export const isDone: string = `state = ${literal(State.done)}`
export const isSetAside: string = `${isDead} AND failure_code = ${literal(cancelledByOperator.code)}`
export const isCancelled: string = `(is_cancelled OR ${isSetAside})`
const hasCancellation = hasJson('job', '"cancelledAt":')

/** Tells the outcomes of one state apart. */
const isOutcome: Readonly<Record<MessageOutcome, string>> = {
  cancelled: isCancelled,
  succeeded: `${isDone} AND NOT ${isCancelled} AND NOT ${hasCancellation}`,
  succeededAfterCancel: `${isDone} AND NOT ${isCancelled} AND ${hasCancellation}`,
  failed: `${isDead} AND NOT ${isCancelled} AND NOT ${hasCancellation}`,
  failedAfterCancel: `${isDead} AND NOT ${isCancelled} AND ${hasCancellation}`,
}

/** A message without its payload counts as one of the default group, unless retention has kept its group. */
export const groupName: string = `IF(line = ${literal(Line.stripped)} AND NOT ${hasJson('metadata', '"group":')}, ${literal(defaultGroup)}, grp)`

/** The condition for the messages that have one of these ids, and for their copies. */
export function isOrCopies(ids: readonly string[]): string {
  return `(${isAmong('q.id', ids.filter(isUuid), binary)} OR ${isAmong('source', ids, (id) => binary(nameOf(id)))})`
}

/**
 * For comparisons with an expression. If two conditions equate one expression with the same bare hexadecimal literal,
 * MySQL 8.0 takes them for a contradiction, and returns no rows.
 */
function typedLiteral(text: string): string {
  return `_binary ${literal(text)}`
}

/** The condition of a selection, apart from its `causes`, `errors` and `encryptionKey`. */
export function conditionOf(selection: RowSelection): string {
  const { ids, sourceIds, states, contracts, tenants, groups, orderingKeys, failureCode, step, outcome } =
    selection
  const { correlationId, causationId, idempotencyKeys, parked, unchangedSince } = selection
  const isNamed = (column: string, texts: readonly string[]): string =>
    isAmong(column, texts, (one) => binary(nameOf(one)))
  return allOf([
    ids && isAmong('q.id', ids.filter(isUuid), binary),
    sourceIds &&
      `(${isNamed('source', sourceIds)} OR source IS NULL AND ${isAmong('q.id', sourceIds.filter(isUuid), binary)})`,
    states && isAmong('line', [...new Set(states.flatMap((state) => linesOf[state]))], literal),
    states && isAmong(stateName, states, typedLiteral),
    contracts && isAmong('contract', contracts, literal),
    tenants && isAmong(tenantOfRow, tenants, literal),
    groups && isAmong(groupName, groups, typedLiteral),
    orderingKeys && isNamed('ordering_key', orderingKeys),
    correlationId !== undefined && isNamed('correlation', [correlationId]),
    causationId !== undefined && isNamed('causation', [causationId]),
    idempotencyKeys && `(${['FALSE', ...idempotencyKeys.map(hasIdempotencyKey)].join(' OR ')})`,
    parked &&
      `NOT (${isDead} AND failure_code ${parked === 'failed' ? '=' : '<>'} ${literal(cancelledByOperator.code)})`,
    within('created_at', undefined, unchangedSince),
    within(`IF(${isDone} OR ${isDead}, COALESCE(ended_at, 0), 0)`, undefined, unchangedSince),
    failureCode !== undefined &&
      `${isAmong('line', linesOf.parked, literal)} AND ${isDead} AND failure_code = ${literal(failureCode)}`,
    step !== undefined && `NOT ${isDone} AND ${hasJson('job', `"current":{"name":${JSON.stringify(step)},`)}`,
    outcome && isOutcome[outcome],
    within(`IF(${isDead}, ended_at, created_at)`, selection.from, selection.before),
    within(`IF(${isDone}, ended_at, NULL)`, selection.handledFrom, selection.handledBefore),
    within('created_at', selection.createdFrom, selection.createdBefore),
  ])
}

/** A header can have the same name as the field. */
function hasIdempotencyKey(key: string): string {
  const stored = `CAST(JSON_UNQUOTE(JSON_EXTRACT(CONVERT(metadata USING utf8mb4), '$.idempotencyKey')) AS BINARY)`
  return `IF(${hasJson('metadata', `"idempotencyKey":${JSON.stringify(key)}`)}, ${stored} = ${typedLiteral(key)}, FALSE)`
}

function within(time: string, from: Date | undefined, before: Date | undefined): string {
  return allOf([
    from && `${time} >= ${literal(micros(from.getTime()))}`,
    before && `${time} < ${literal(micros(before.getTime()))}`,
  ])
}
