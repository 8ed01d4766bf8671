import type { RateStore } from '@litebus/core/adapter'
import { limitLock } from '../schema/current/group-limits.ts'
import { storedGroup } from '../sql/stored-message.ts'
import { timeOf } from '../sql/time-sql.ts'
import type { JobParts } from './job-store.ts'

const exactMs = (time: string): string => `(extract(epoch from ${time}) * 1000)::text`

/** Builds the token buckets of the groups of an inbox. */
export function createRateStore({
  database,
  axis,
  installation: { groupLimit },
  ready,
}: JobParts): RateStore {
  return {
    async change(group, change) {
      await ready()
      const name = storedGroup(group)
      return database.transaction('change the tokens of a rate limit', async (run) => {
        // The read needs a snapshot from after the lock.
        await run(`select pg_advisory_xact_lock(${limitLock(axis, '$1::text')})::text`, [name])
        const [[now, tokens, countedAt, nextTurnAt, heldUntil] = []] = await run(
          `select ${exactMs('clock_timestamp()')}, l.tokens::text, ${['counted_at', 'next_turn_at', 'held_until'].map(exactMs).join(', ')}
          from (select) one left join ${groupLimit} l on l.axis = 'inbox' and l.group_name = $1::text`,
          [name],
        )
        const { bucket, result } = change(
          {
            tokens: Number(tokens ?? Infinity),
            countedAt: Number(countedAt ?? now),
            nextTurnAt: Number(nextTurnAt ?? 0),
            heldUntil: Number(heldUntil ?? 0),
          },
          Number(now),
        )
        await run(
          `insert into ${groupLimit} (axis, group_name, tokens, counted_at, next_turn_at, held_until, leased)
          values ('inbox', $1::text, $2::float8, ${timeOf('$3')}, ${timeOf('$4')}, ${timeOf('$5')}, '{}')
          on conflict (axis, group_name) do update set tokens = excluded.tokens, counted_at = excluded.counted_at,
            next_turn_at = excluded.next_turn_at, held_until = excluded.held_until`,
          [name, bucket.tokens, bucket.countedAt, bucket.nextTurnAt, bucket.heldUntil],
        )
        return result
      })
    },
  }
}
