import type { Database } from '../database/database.ts'
import type { Names } from '../schema/names.ts'

/** Records the tenants of the stored rows. It reads whole tables, so instances that start together take turns. */
export async function recordTenantsOfRows(database: Database, names: Names): Promise<void> {
  const { inbox, outbox, timer, saga, partitionTenant } = names
  for (const table of [inbox.message, outbox.message, timer, saga])
    await database.transaction('record the tenants of a partition', async (run) => {
      await run('select pg_advisory_xact_lock(hashtextextended($1, 0))::text', [partitionTenant + table])
      await run(
        `insert into ${partitionTenant} (tenant) select m.tenant from (select distinct tenant collate "C" from ${table}) m (tenant)
        where m.tenant <> '' and not exists (select from ${partitionTenant} t where t.tenant = m.tenant)`,
        [],
      )
    })
}
