import type { RetentionRequest, RetentionResult } from '@litebus/core'
import type { Database } from '../database/database.ts'
import { olderThan } from '../database/older-than.ts'
import type { AxisNames } from '../schema/names.ts'

/**
 * Deletes by completion time, oldest first: payloads after `retentionMs`, ids and keys after the longer
 * `dedupRetentionMs`. The done table holds only succeeded messages, so pending or delayed ones are never affected.
 */
export async function runRetention(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  { retentionMs, dedupRetentionMs, limit }: Required<RetentionRequest>,
): Promise<RetentionResult> {
  return database.transaction('run retention', async (run) => {
    // One instance at a time: others would read the same rows only to skip them, so they return without waiting.
    const [lock] = await run('select pg_try_advisory_xact_lock(hashtextextended($1::text, 0))::text', [
      `retention of ${axis.done}`,
    ])
    if (lock?.[0] !== 'true') return { payloads: 0, identities: 0 }
    const [stripped] = await run(
      `with d as (
        update ${axis.done} d set payload_deleted = true where d.seq = any (array(
          select d.seq from ${axis.done} d
          where not d.payload_deleted and ${olderThan('d.ended_at', '$1')}
          order by d.ended_at limit $2::bigint for update skip locked))
        returning d.seq
      ), m as (
        update ${axis.message} m set body = null, body_digest = sha256(m.body), ordering_key = null,
          metadata = null
        where m.seq in (select d.seq from d)
        returning m.seq
      ) select count(*)::text from m`,
      [retentionMs, limit],
    )
    const [forgotten] = await run(
      `with d as (
        delete from ${axis.done} d where d.seq = any (array(
          select d.seq from ${axis.done} d
          where d.payload_deleted and ${olderThan('d.ended_at', '$1')}
          order by d.ended_at limit $2::bigint for update skip locked))
        returning d.seq
      ), m as (
        delete from ${axis.message} m where m.seq in (select d.seq from d) returning m.seq
      ) select count(*)::text from m`,
      [dedupRetentionMs, limit],
    )
    return { payloads: Number(stripped?.[0] ?? 0), identities: Number(forgotten?.[0] ?? 0) }
  })
}
