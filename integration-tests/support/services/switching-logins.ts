import { randomUUID } from 'node:crypto'
import type pg from 'pg'

/** Creates logins that switch to one role, which may use the schema `litebus`. */
export async function switchingLogins(pool: pg.Pool, url: string, count: number) {
  const role = `role_${randomUUID().slice(0, 8)}`
  const names = Array.from({ length: count }, (_, n) => `${role}_${String(n)}`)
  await pool.query(`create role ${role} in role pg_read_all_data, pg_write_all_data;
    grant execute on all functions in schema litebus to ${role}`)
  for (const name of names)
    await pool.query(
      `create role ${name} login noinherit password 'secret' in role ${role}; alter role ${name} set role = ${role}`,
    )
  return {
    urls: names.map((username) => Object.assign(new URL(url), { username, password: 'secret' }).href),
    async [Symbol.asyncDispose]() {
      await pool.query(`drop owned by ${role}; drop role ${[...names, role].join(', ')}`)
    },
  }
}
