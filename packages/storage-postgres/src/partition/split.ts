import type { ActionNote, PartitionSplit, TenantRows } from '@litebus/core/adapter'
import { audit } from '../admin/action-log.ts'
import type { Database } from '../database/database.ts'
import type { Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { rowOwners } from './row-owners.ts'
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
        await deleteRowsOfHome(run, names, note)
        // A scan position is only a shortcut. Those of the copy wait for transaction ids that its server may never reach.
        for (const { lane } of [names.inbox, names.outbox]) await run(`delete from ${lane}`, [])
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
function surveySql({ inbox, outbox, timer, saga, step, output }: Names): string {
  const rows = [
    ...[inbox, outbox].map(
      ({ message, queue, dead }) => `select row(m.seq, m.id, md5(m.body), q.seq, x.blocks)::text
        from ${message} m left join ${queue} q on q.seq = m.seq left join ${dead} x on x.seq = m.seq where ${isSelectedMessage}`,
    ),
    `select row(tenant, contract_name, key, extract(epoch from due_at), fired_at is null, md5(body))::text from ${timer} where ${isSelected}`,
    `select row(id, status, progress, md5(body))::text from ${saga} where ${isSelected}`,
    `select row(s.id, s.name, s.position)::text from ${step} s join ${inbox.message} m on m.id = s.id where ${isSelectedMessage}`,
    `select row(o.id, o.position)::text from ${output} o join ${inbox.message} m on m.id = o.id where ${isSelectedMessage}`,
  ]
  return `select count(*)::text, sum(('x' || left(md5(r.text), 16))::bit(64)::bigint)::text from (${rows.join(' union all ')}) r (text)`
}

/** Deletes the rows of the selected tenants. */
function deletions(names: Names): readonly string[] {
  return Object.entries(rowOwners).flatMap(([table, owner]) => {
    if (typeof owner === 'string') return []
    return 'tenant' in owner
      ? `delete from ${names.table(table)} m where ${owner.tenant} = any ($1::text[])`
      : `delete from ${names.table(table)} r using ${names.table(owner.message)} m where m.${owner.by} = r.${owner.by} and ${isSelectedMessage}`
  })
}

/** Deletes from a copy what only home keeps, except the audit of this split. */
async function deleteRowsOfHome(run: Run, names: Names, { actionId }: ActionNote): Promise<void> {
  for (const [table, owner] of Object.entries(rowOwners)) {
    const deletion = `delete from ${names.table(table)} r`
    if (table === 'action') await run(`${deletion} where id is distinct from $1::uuid`, [actionId ?? null])
    else if (owner === 'home') await run(deletion, [])
    else if (owner !== 'all' && 'message' in owner)
      await run(
        `${deletion} where not exists (select from ${names.table(owner.message)} m where m.${owner.by} = r.${owner.by})`,
        [],
      )
  }
}
