import { createHash } from 'node:crypto'
import type { Axis, ChoreClaim, SharedChores } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { micros } from '../schema/current/function-parts.ts'

/** Builds the chores of one store. Each step is one statement, so it holds neither a session nor a lock while the work runs. */
export function createChores(
  database: Database,
  table: string,
  axis: Axis,
  ready: () => Promise<void>,
): SharedChores {
  // A start in the future means that the clock was set back.
  const claim = `with claimed as (
      insert into ${table} as c (id, holder, started_at, held_until)
      values ($1, $2, clock_timestamp(), clock_timestamp() + $3::float8 * interval '1 millisecond')
      on conflict (id) do update set holder = excluded.holder, started_at = excluded.started_at, held_until = excluded.held_until
      where c.holder = excluded.holder or clock_timestamp() not between c.started_at and c.held_until
      returning c.started_at)
    select (select ${micros('started_at')}::text from claimed), c.result::text,
      (date_part('epoch', clock_timestamp() - c.result_at) * 1000)::text as age
    from (select) one left join ${table} c on c.id = $1`
  const isHeld = `id = $1 and ${micros('started_at')} = $2::bigint`
  const free = `update ${table} set held_until = '-infinity' where ${isHeld}`
  const finish = `with forgotten as (
      delete from ${table} where id in (select id from ${table}
        where id <> $1 and greatest(started_at, held_until) < clock_timestamp() - interval '1 day' for update skip locked))
    update ${table} set result = $3::json, result_at = started_at where ${isHeld}`
  return {
    async run<T>({ name, holder, holdMs }: ChoreClaim, work: () => Promise<T>) {
      await ready()
      // A name can exceed the size of an index entry.
      const id = `${axis}:${createHash('sha256').update(name).digest('base64url')}`
      const [[startedAt, result, age] = []] = await database.run('claim a chore', claim, [id, holder, holdMs])
      if (startedAt == null)
        return result == null
          ? undefined
          : { ...(JSON.parse(result) as { value: T }), isOwn: false, ageMs: Math.max(0, Number(age)) }
      try {
        const value = await work()
        await database.run('store the result of a chore', finish, [id, startedAt, JSON.stringify({ value })])
        return { value, isOwn: true, ageMs: 0 }
      } catch (error) {
        // If this fails too, the hold expires.
        await database.run('free a chore', free, [id, startedAt]).catch(() => undefined)
        throw error
      }
    },
  }
}
