import type { ActionNote, PartitionSplit, TenantRows } from '@litebus/core/adapter'
import { textArray } from '../database/array-literal.ts'
import type { Database, Run } from '../database/database.ts'
import { audit } from '../operations/action-log.ts'
import type { Names } from '../schema/names.ts'
import { placingTenant, recordTenantsOfRows, tenantQueries } from './tenants.ts'

const doing = 'split a partition'
const isSelected = 'tenant = any ($1::text[])'
const isSelectedMessage = `${placingTenant} = any ($1::text[])`

/** Creates the steps of a split. No index leads with the tenant, so each reads whole tables. */
export function createPartitionSplit(database: Database, names: Names): PartitionSplit {
  const read: Run = (text, values) => database.read(doing, text, values)
  const survey = async (run: Run, tenants: readonly string[]): Promise<TenantRows> => {
    const [row] = await run(surveySql(names), [textArray(tenants)])
    return { count: Number(row?.[0]), digest: String(row) }
  }
  return {
    // A physical copy has the same system identifier and object ids, but not the same start time.
    identity: async () =>
      String(
        await read(
          `select extract(epoch from pg_postmaster_start_time())::text, current_database()::text, $1::text`,
          [names.partition],
        ),
      ),
    async tenants({ after, limit }) {
      const all = [...tenantQueries(names), `select tenant from ${names.partitionTenant}`]
      const rows = await read(
        `select tenant from (${all.join(' union ')}) t (tenant) where $1::text is null or tenant > $1 order by tenant limit $2`,
        [after ?? null, limit],
      )
      return rows.map(([tenant]) => String(tenant))
    },
    async links() {
      const rows = await read(
        `select distinct j.tenant, m.tenant as of_job from ${names.sagaJob} j join ${names.inbox.message} m on m.id = j.id
        where j.tenant collate "C" <> m.tenant`,
        [],
      )
      return rows.map(([saga, job]) => [String(saga), String(job)])
    },
    survey: (tenants) => survey(read, tenants),
    drop: (tenants, digest, note) =>
      database.transaction(doing, async (run) => {
        // A writer that was overlooked, such as a trigger that calls enqueue, must not come between the survey and the deletion.
        await run(
          `lock table ${names.inbox.message}, ${names.outbox.message}, ${names.timer}, ${names.saga} in exclusive mode`,
          [],
        )
        const found = await survey(run, tenants)
        if (found.count > 0 && found.digest !== digest) return false
        for (const text of deletions(names)) await run(text, [textArray(tenants)])
        await auditRemoval(run, names, note)
        return true
      }),
    async adopt({ name, home, partitions, vacant = [] }, note) {
      await recordTenantsOfRows(database, names)
      await database.transaction(doing, async (run) => {
        for (const table of [names.partition, names.schedule, names.history, names.redrive])
          await run(`delete from ${table}`, [])
        for (const { lane, failure, message } of [names.inbox, names.outbox]) {
          // A scan position is only a shortcut. Those of the copy wait for transaction ids that its server may never reach.
          await run(`delete from ${lane}`, [])
          // The failures of purged messages have no tenant.
          await run(
            `delete from ${failure} f where not exists (select from ${message} m where m.seq = f.seq)`,
            [],
          )
        }
        await run(`delete from ${names.action} where id is distinct from $1::uuid`, [note.actionId ?? null])
        // An unfinished replay continues in both stores, whose counts are added.
        await run(`update ${names.replay} set queued = 0, blocked = 0, deleted = 0`, [])
        await run(
          `insert into ${names.partition} (name, home, partitions, vacant) values ($1, $2, $3::text[], $4::text[])`,
          [name, home, textArray(partitions), textArray(vacant)],
        )
        await auditRemoval(run, names, note)
      })
    },
  }
}

/** Audits the removal of tenants or of a partition. It counts as a purge, since released tools know a fixed set of actions. */
export function auditRemoval(run: Run, names: Names, note: ActionNote): Promise<void> {
  return audit(run, names, { ...note, action: 'purge', axis: 'inbox', messageIds: [] })
}

/** Sums a hash of each row, whose text depends on no setting of the server. */
function surveySql({ inbox, outbox, timer, saga, step }: Names): string {
  const rows = [
    ...[inbox, outbox].map(
      ({ message, queue, dead }) => `select row(m.seq, m.id, md5(m.body), q.seq, x.blocks)::text
        from ${message} m left join ${queue} q on q.seq = m.seq left join ${dead} x on x.seq = m.seq where ${isSelectedMessage}`,
    ),
    `select row(tenant, contract_name, key, extract(epoch from due_at), fired_at is null, md5(body))::text from ${timer} where ${isSelected}`,
    `select row(id, status, progress, md5(body))::text from ${saga} where ${isSelected}`,
    `select row(s.id, s.name, s.position)::text from ${step} s join ${inbox.message} m on m.id = s.id where ${isSelectedMessage}`,
  ]
  return `select count(*)::text, sum(('x' || left(md5(r.text), 16))::bit(64)::bigint)::text from (${rows.join(' union all ')}) r (text)`
}

/** In this order, no deleted job reports to its saga, and the failures that deleted dead letters leave are deleted too. */
function deletions({
  inbox,
  outbox,
  timer,
  timerFiring,
  saga,
  sagaJob,
  partitionTenant,
}: Names): readonly string[] {
  const ofTenants = (table: string): string => `delete from ${table} where ${isSelected}`
  return [
    ...[sagaJob, saga, timer, partitionTenant].map(ofTenants),
    `delete from ${timerFiring} where timer_name[3] = any ($1::text[])`,
    ...[inbox, outbox].flatMap(({ message, queue, dead, done, failure, tenant }) => [
      ...[queue, dead, done, failure].map(
        (table) => `delete from ${table} r using ${message} m where m.seq = r.seq and ${isSelectedMessage}`,
      ),
      ofTenants(tenant),
      `delete from ${message} m where ${isSelectedMessage}`,
    ]),
  ]
}
