import type { PartitionRecord } from '@litebus/core/adapter'
import { unplacedMessages } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { place, tenantOfRow } from '../schema/current/line.ts'
import { literal, type Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { laneIdOf } from '../sql/stored-message.ts'

/** SQL for the tenant by which a message `m` is placed. */
export const placingTenant: string = `case when m.contract_name = ${literal(unplacedMessages.contract)} then '' else m.tenant end`

/** For each table with messages, timers or sagas, a query for its tenants. */
export function tenantQueries({ inbox, outbox, timer, saga }: Names): readonly string[] {
  return [
    `select distinct ${placingTenant} from ${inbox.message} m`,
    ...[outbox.message, timer, saga].map((table) => `select distinct tenant collate "C" from ${table}`),
  ]
}

/** Records the tenants of the stored rows. It reads whole tables, so instances that start together take turns. */
export async function recordTenantsOfRows(database: Database, names: Names): Promise<void> {
  const { partitionTenant } = names
  for (const query of tenantQueries(names))
    await database.transaction('record the tenants of a partition', async (run) => {
      await run('select pg_advisory_xact_lock(hashtextextended($1, 0))::text', [query])
      await run(
        `insert into ${partitionTenant} (tenant) (${query}) except select '' except select tenant from ${partitionTenant}`,
        [],
      )
    })
}

/** Counts the unfinished wrapped deliveries by tenant. Each of the two conditions has an index, so other backlogs are not read. */
export async function countUnplaced(run: Run, { inbox }: Names): Promise<ReadonlyMap<string, number>> {
  const { group } = unplacedMessages
  const rows = await run(
    `select ${tenantOfRow}, count(*)::text from ${inbox.queue} q
    where q.group_name = $1 and not q.is_asleep or q.lane > $2 and q.lane < $2 || ':' group by 1`,
    [group, `@${group}|`],
  )
  return new Map(rows.map(([tenant, count]) => [tenant ?? '', Number(count)]))
}

/** The tenants that have an unfinished wrapped delivery, by two index probes each: a row has a lane, or is in the line. */
export async function findUnplaced(
  run: Run,
  { inbox }: Names,
  tenants: readonly string[],
): Promise<readonly string[]> {
  const rows = await run(
    `select t.tenant from unnest($1::text[], $2::text[]) t (tenant, prefix)
    where starts_with((select min(q.lane) from ${inbox.queue} q where q.lane >= t.prefix), t.prefix)
      or (select min(${place}) from ${inbox.queue} q
        where q.group_name || '' = $3::text and q.priority = 0 and not q.is_asleep and ${tenantOfRow} = t.tenant) is not null`,
    [
      textArray(tenants),
      textArray(tenants.map((one) => laneIdOf(one, '', unplacedMessages.group))),
      unplacedMessages.group,
    ],
  )
  return rows.map(([tenant]) => String(tenant))
}

/** SQL for whether the tenant `$1` has no dead letters and no unfinished work. */
function isIdle(names: Names): string {
  const unfinished = [
    ...[names.inbox, names.outbox].flatMap(({ queue, dead, message }) =>
      [queue, dead].map(
        (table) => `${table} r join ${message} m on m.seq = r.seq where ${placingTenant} = $1`,
      ),
    ),
    `${names.timer} where tenant = $1 and body is not null`,
    `${names.saga} where tenant = $1 and ended_at is null`,
  ]
  return unfinished.map((rows) => `not exists (select from ${rows})`).join(' and ')
}

/** Whether a tenant is recorded, and could be forgotten. */
export async function stateOfTenant(
  run: Run,
  names: Names,
  tenantId: string,
): ReturnType<Required<PartitionRecord>['stateOf']> {
  const [row] = await run(
    `select (${isIdle(names)})::text from ${names.partitionTenant} where tenant = $1 limit 1`,
    [tenantId],
  )
  if (row === undefined) return 'notFound'
  return row[0] === 'true' ? 'idle' : 'unfinished'
}

/** Deletes the record of a tenant without unfinished work. Its next write records it again. */
export async function forgetTenant(
  run: Run,
  names: Names,
  tenantId: string,
): ReturnType<Required<PartitionRecord>['forget']> {
  const recorded = `from ${names.partitionTenant} where tenant = $1`
  if ((await run(`select null ${recorded} limit 1`, [tenantId])).length === 0) return 'notFound'
  return (await run(`delete ${recorded} and ${isIdle(names)} returning null`, [tenantId])).length > 0
    ? 'forgotten'
    : 'unfinished'
}
