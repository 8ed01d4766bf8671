import type { MessageFilter } from '@litebus/core'
import type { MessageState } from '@litebus/core/adapter'
import { storedGroup } from '../database/group-name.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import type { AxisNames } from '../schema/names.ts'

/** Conditions on a message `m` with its queue row `q`, done row `d` and dead letter `x`, and their values. */
export interface FilterSql {
  readonly joins: string
  readonly conditions: readonly string[]
  readonly values: readonly unknown[]
}

/** Whether a row `q` of the queue is under a lease. One that has expired is due again, as after a failure. */
export const isLeased = 'coalesce(q.lease_expires_at > clock_timestamp(), false)'

const stateConditions: Readonly<Record<MessageState, string>> = {
  awaiting: '(q.seq is not null and q.attempts = 0)',
  leased: `(q.seq is not null and ${isLeased})`,
  retryScheduled: `(q.seq is not null and q.attempts > 0 and not ${isLeased})`,
  succeeded: 'd.seq is not null',
  parked: 'x.seq is not null',
}

/** Builds the conditions of a filter. */
export function filterSql(axis: AxisNames, filter: MessageFilter): FilterSql {
  const values: unknown[] = []
  const conditions: string[] = []
  const add = (condition: (place: string) => string, value: unknown): void => {
    if (value === undefined) return
    values.push(value)
    conditions.push(condition(`$${String(values.length)}`))
  }
  const { ids, states, contracts, tenants, orderingKey, failureCode, createdFrom, createdBefore } = filter
  add((place) => `m.id = any (${place}::uuid[])`, ids === undefined ? undefined : [...ids])
  add(
    (place) => `m.contract_name = any (${place}::text[])`,
    contracts === undefined ? undefined : [...contracts],
  )
  add((place) => `m.tenant = any (${place}::text[])`, tenants === undefined ? undefined : [...tenants])
  add(
    (place) => `${groupOf('m')} = any (${place}::text[])`,
    filter.groups?.filter((group) => group !== '').map(storedGroup),
  )
  add((place) => `m.ordering_key = ${place}::text`, orderingKey)
  add((place) => `x.code = ${place}::text`, failureCode)
  add((place) => `m.created_at >= ${place}::timestamptz`, createdFrom?.toISOString())
  add((place) => `m.created_at < ${place}::timestamptz`, createdBefore?.toISOString())
  if (states !== undefined) {
    conditions.push(`(${['false', ...states.map((state) => stateConditions[state])].join(' or ')})`)
  }
  return {
    joins: `${axis.message} m left join ${axis.queue} q on q.seq = m.seq
      left join ${axis.done} d on d.seq = m.seq left join ${axis.dead} x on x.seq = m.seq`,
    conditions,
    values,
  }
}

/** Joins conditions for a where clause. */
export function where(conditions: readonly string[]): string {
  return conditions.length === 0 ? 'true' : conditions.join(' and ')
}
