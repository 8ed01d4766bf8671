/* An operator's filter as SQL, on the tables `queue` (as `q`), `message` and `side`. */
import type { MessageFilter } from '@litebus/core'
import { defaultGroup, type MessageState } from '@litebus/core/adapter'
import { Line, State } from '../schema/tables.ts'
import { allOf, binary, isAmong, literal, micros, nameOf, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'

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
const linesOf: Readonly<Record<MessageState, readonly number[]>> = {
  awaiting: unfinishedLines,
  retryScheduled: unfinishedLines,
  leased: [Line.leased],
  parked: [Line.ended, Line.handover, Line.dead],
  succeeded: [Line.ended, Line.handover, Line.done, Line.stripped],
}

export function joined({ queue, message, side }: Tables): string {
  return `${queue} q JOIN ${message} m USING (id) LEFT JOIN ${side} s USING (seq)`
}

export function conditionOf(filter: MessageFilter): string {
  const { ids, states, contracts, tenants, groups, orderingKey, failureCode, createdFrom, createdBefore } =
    filter
  // A message without its payload counts as one of the default group, unless retention has kept its group.
  const group = `IF(line = ${literal(Line.stripped)} AND LOCATE('"group":', metadata) = 0, ${literal(defaultGroup)}, grp)`
  return allOf([
    ids && isAmong('q.id', ids, binary),
    states && isAmong('line', [...new Set(states.flatMap((state) => linesOf[state]))], literal),
    states && isAmong(stateName, states, literal),
    contracts && isAmong('contract', contracts, literal),
    tenants && isAmong('tenant', tenants, literal),
    groups && isAmong(group, groups, literal),
    orderingKey !== undefined && `ordering_key = ${binary(nameOf(orderingKey))}`,
    failureCode !== undefined &&
      `${isAmong('line', linesOf.parked, literal)} AND ${isDead} AND failure_code = ${literal(failureCode)}`,
    createdFrom && `created_at >= ${literal(micros(createdFrom.getTime()))}`,
    createdBefore && `created_at < ${literal(micros(createdBefore.getTime()))}`,
  ])
}
