import type { ActionClaims } from '@litebus/core/adapter'
import { controlRetentionMs, createActionClaims, type ClaimRecord } from '@litebus/core/internal'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { milliseconds, olderThan } from '../sql/time-sql.ts'
import type { Write } from './actions.ts'

const recordOf = (json: string | null | undefined): ClaimRecord | undefined =>
  json == null ? undefined : (JSON.parse(json) as ClaimRecord)

/** Creates the ids of actions. Each write also deletes some expired ones. */
export function createClaims(read: Run, write: Write, { actionClaim: table }: Names): ActionClaims {
  const select = `select c.claim::text from ${table} c where c.id = $1::uuid`
  return createActionClaims({
    read: async (actionId) => recordOf((await read(select, [actionId]))[0]?.[0]),
    change: (actionId, rule) =>
      write(async (run) => {
        // The row may not exist yet, so it cannot be the lock.
        await run('select pg_advisory_xact_lock(hashtextextended($1::text, 0))::text', [`claim ${actionId}`])
        const [[json, now] = []] = await run(`select (${select}), ${milliseconds('clock_timestamp()')}`, [
          actionId,
        ])
        const record = recordOf(json)
        const { next, answer } = rule(record, Number(now))
        if (next === record) return answer
        if (next === undefined) await run(`delete from ${table} where id = $1::uuid`, [actionId])
        else
          await run(
            `with expired as (delete from ${table} where id in (
              select c.id from ${table} c where ${olderThan('c.at', '$3')} and c.id <> $1::uuid limit 100 for update skip locked))
            insert into ${table} (id, at, claim) values ($1::uuid, clock_timestamp(), $2::text::json)
            on conflict (id) do update set at = excluded.at, claim = excluded.claim`,
            [actionId, JSON.stringify(next), controlRetentionMs],
          )
        return answer
      }),
  })
}
