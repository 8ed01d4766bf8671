import type { InstanceRegistry, ServiceInstance } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Lifeline } from '../database/lifeline.ts'
import { hasCitus } from '../schema/citus.ts'
import type { Names } from '../sql/names.ts'

/** Builds the registry of the buses that use a schema. Citus can be installed while they run, so each heartbeat looks for it. */
export function createInstanceRegistry(
  database: Database,
  lifeline: Lifeline,
  { instance: table }: Names,
  onCitus: () => Promise<void>,
): InstanceRegistry {
  return {
    async announce(instance, ttlMs) {
      const run = lifeline.within(ttlMs)
      const findings = instance.findings?.concat(lifeline.findings())
      const [own] = await run(
        'register an instance',
        `with expired as (
          delete from ${table} where id in (
            select id from ${table} where expires_at <= clock_timestamp() and id <> $1::uuid for update skip locked))
        insert into ${table} (id, profile, expires_at)
        values ($1::uuid, $2::json, clock_timestamp() + $3::float8 * interval '1 millisecond')
        on conflict (id) do update set profile = excluded.profile, seen_at = excluded.seen_at, expires_at = excluded.expires_at
        returning ${hasCitus}`,
        [instance.id, JSON.stringify({ ...instance, findings }), ttlMs],
      )
      if (own?.[0] === 'true') await onCitus()
      // Read after the commit, so that of two instances that start together at least one sees the other.
      const rows = await run(
        'list instances',
        `select profile::text from ${table} where id <> $1::uuid and expires_at > clock_timestamp()
        order by expires_at desc limit 1000`,
        [instance.id],
      )
      return rows.map(([profile]) => JSON.parse(String(profile)) as ServiceInstance)
    },
    async withdraw(id) {
      await database.run('unregister an instance', `delete from ${table} where id = $1::uuid`, [id])
    },
  }
}
