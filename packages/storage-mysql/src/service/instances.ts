import type { InstanceRegistry, ServiceInstance } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { binary, deleteFrom, jsonLiteral, literal, micros, now } from '../sql/literals.ts'
import { parsed, uuid } from '../sql/rows.ts'

/** What the table has of an instance. */
export interface InstanceProfile extends ServiceInstance {
  /** The option of its storage, which `doctor` cannot learn from a URL. */
  readonly singleWriter?: true
}

/** Builds the registry of the buses that use the tables. */
export function createInstanceRegistry(
  { t, database, ready }: Context,
  singleWriter: boolean,
): InstanceRegistry {
  return {
    async announce(instance, ttlMs) {
      await ready()
      const id = binary(instance.id)
      const profile: InstanceProfile = singleWriter ? { ...instance, singleWriter } : instance
      await database.transaction('register an instance', async ({ run, defer }) => {
        const { rows } = await run(`SELECT id FROM ${t.instance} FORCE INDEX (PRIMARY)
          WHERE expires_at <= ${now} AND id <> ${id} LIMIT 500 FOR UPDATE SKIP LOCKED`)
        if (rows.length > 0)
          defer(
            deleteFrom(
              t.instance,
              'id',
              rows.map((row) => binary(uuid(row.id))),
            ),
          )
        defer(`INSERT INTO ${t.instance}
          VALUES (${id}, ${jsonLiteral(profile)}, CURRENT_USER(), ${now}, ${now} + ${literal(micros(ttlMs))})
          ON DUPLICATE KEY UPDATE profile = VALUES(profile), seen_at = VALUES(seen_at), expires_at = VALUES(expires_at)`)
      })
      // Read after the commit, so that of two instances that start together at least one sees the other.
      const rows = await database.read(
        'list instances',
        `SELECT profile FROM ${t.instance} WHERE id <> ${id} AND expires_at > ${now} LIMIT 1000`,
      )
      return rows.map((row) => parsed(row.profile) as ServiceInstance)
    },
    async withdraw(id) {
      await database.write('unregister an instance', deleteFrom(t.instance, 'id', [binary(id)]))
    },
  }
}
