import type { WorkFilter } from '@litebus/core/adapter'
import { needsKey } from '../admin/encrypted-sql.ts'
import { storedGroup } from '../database/group-name.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import type { AxisNames } from '../schema/names.ts'

/** Whether a queue row `q` is leased. With `now()`, the clock is not read for each row. */
export const isHeld = 'coalesce(q.lease_expires_at > now(), false)'

/** Whether a queue row `q` counts as backlog: it is due, or has been attempted. */
export const isBacklog = '(q.attempts > 0 or (q.due_at > now()) is not true)'

/** Rounded as in the records, so that the time of a record selects it. */
const timeMs = "(date_part('epoch', coalesce(x.ended_at, m.created_at)) * 1000)::bigint"

/** A filter as SQL on a message `m`, its queue row `q` and its dead letter `x`. */
interface WorkSql {
  /** The `from` and `where` clauses. */
  readonly rows: string
  readonly seq: string
  readonly columns: Readonly<Record<'state' | 'group' | 'contract' | 'tenant', string>>
  readonly values: readonly unknown[]
  /** Adds a value, and returns its placeholder. */
  readonly bind: (value: unknown, type: string) => string
}

/** Starts from the narrow table of the state. The planner removes the joins that a statement does not use. */
export function workSql(names: AxisNames, filter: WorkFilter): WorkSql {
  const { state, ids, group, contract, tenant, orderingKey, from, before, encryptionKey } = filter
  const tables = { q: names.queue, x: names.dead, d: names.done, m: names.message }
  const ofState = state === 'parked' ? 'x' : state === 'succeeded' ? 'd' : 'q'
  const first = state === undefined && ids !== undefined ? 'm' : ofState
  const joins = Object.entries(tables)
    .filter(([alias]) => alias !== first)
    .map(([alias, table]) => `left join ${table} ${alias} on ${alias}.seq = ${first}.seq`)
  const queued = `case when ${isHeld} then 'leased' when q.attempts > 0 then 'retryScheduled' else 'awaiting' end`
  const columns = {
    state:
      first === 'q'
        ? queued
        : `case when x.seq is not null then 'parked' when q.seq is null then 'succeeded' else ${queued} end`,
    group: first === 'q' ? 'q.group_name' : groupOf('m'),
    contract: 'm.contract_name',
    tenant: 'm.tenant',
  }
  const values: unknown[] = []
  const bind: WorkSql['bind'] = (value, type) => `$${String(values.push(value))}::${type}`
  const equals = (column: string, value: string | undefined): string | undefined =>
    value === undefined ? undefined : `${column} = ${bind(value, 'text')}`
  const conditions = [
    'true',
    state === 'awaiting' && 'q.attempts = 0',
    state === 'leased' && 'q.lease_expires_at > now()',
    state === 'retryScheduled' && `q.attempts > 0 and not ${isHeld}`,
    ids && `m.id = any (${bind(ids, 'uuid[]')})`,
    group !== undefined && equals(columns.group, storedGroup(group)),
    equals(columns.contract, contract),
    equals(columns.tenant, tenant),
    equals('m.ordering_key', orderingKey),
    from && `${timeMs} >= ${bind(from.getTime(), 'bigint')}`,
    before && `${timeMs} < ${bind(before.getTime(), 'bigint')}`,
    encryptionKey !== undefined && needsKey(names, bind(encryptionKey, 'text')),
  ].filter((condition) => typeof condition === 'string')
  const rows = `from ${tables[first]} ${first} ${joins.join(' ')} where ${conditions.join(' and ')}`
  return { rows, seq: `${first}.seq`, columns, values, bind }
}
