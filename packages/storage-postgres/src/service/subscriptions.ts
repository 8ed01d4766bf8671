import type { GroupSubscription, SubscriptionStore } from '@litebus/core/adapter'
import { textArray } from '../database/array-literal.ts'
import type { Database } from '../database/database.ts'
import type { Names } from '../schema/names.ts'

/** Builds the subscriptions of an installation. `ready` rejects while its schema is not migrated. */
export function createSubscriptionStore(
  database: Database,
  { subscription: table }: Names,
  ready: () => Promise<void>,
): SubscriptionStore {
  const given = 'unnest($1::text[], $2::text[], $3::text[]) g (contract_name, group_name, moved_from)'
  const change = async (sql: string, rows: readonly GroupSubscription[]): Promise<void> => {
    await ready()
    await database.run('change subscriptions', sql, [
      textArray(rows.map(({ contract }) => contract)),
      textArray(rows.map(({ group }) => group)),
      textArray(rows.map(({ movedFrom }) => movedFrom ?? null)),
    ])
  }
  return {
    async list() {
      await ready()
      const rows = await database.read(
        'list subscriptions',
        `select contract_name, group_name, (date_part('epoch', now() - added_at) * 1000)::text, moved_from from ${table}`,
        [],
      )
      return rows.map(([contract, group, age, movedFrom]) => ({
        contract: String(contract),
        group: String(group),
        movedFrom: movedFrom ?? undefined,
        ageMs: Math.max(0, Number(age)),
      }))
    },
    // Sorted, so that instances that start together cannot deadlock.
    add: (rows) =>
      change(
        `insert into ${table} (contract_name, group_name, moved_from) select distinct * from ${given} order by 1, 2
        on conflict (contract_name, group_name) do update set moved_from = excluded.moved_from`,
        rows,
      ),
    remove: (rows) =>
      change(
        `delete from ${table} where (contract_name, group_name) in (select g.contract_name, g.group_name from ${given})`,
        rows,
      ),
  }
}
