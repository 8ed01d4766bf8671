import type { RetentionRequest, RetentionResult } from '@litebus/core'
import type { RetentionProgress, RetentionScope } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { fromMicros, micros } from '../schema/current/function-parts.ts'
import { forgetErrorTexts } from '../schema/current/history-tables.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import { storedDigest } from '../schema/encrypted-sql.ts'
import type { AxisNames } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { olderThan } from '../sql/time-sql.ts'

interface Target {
  readonly database: Database
  readonly axis: AxisNames
}

/**
 * Deletes by completion time, oldest first: payloads after `retentionMs`, ids and keys after the longer
 * `dedupRetentionMs`. The done table holds only succeeded messages, so pending or delayed ones are never affected.
 */
export async function runRetention(
  { database, axis }: Target,
  { retentionMs, dedupRetentionMs, limit }: Required<RetentionRequest>,
): Promise<RetentionResult> {
  const oldest = (stage: string): string => `select d.seq from ${axis.done} d
    where ${stage} and ${olderThan('d.ended_at', '$1')} order by d.ended_at limit $2::bigint for update skip locked`
  return database.transaction('run retention', async (run) => {
    if (!(await takeTurn(run, axis))) return { payloads: 0, identities: 0 }
    const count = async (change: string, ageMs: number): Promise<number> =>
      Number((await run(`with ${change} select count(*)::text from m`, [ageMs, limit]))[0]?.[0] ?? 0)
    return {
      payloads: await count(deletePayloads(axis, oldest('not d.payload_deleted'), 'null'), retentionMs),
      identities: await count(deleteIdentities(axis, oldest('d.payload_deleted')), dedupRetentionMs),
    }
  })
}

/** Completion time in microseconds, and sequence. */
type Position = readonly [string, string]

/** The same for some groups. The rows of the others stay at the front of the indexes, so each stage keeps a position. */
export async function runGroupRetention(
  { database, axis }: Target,
  { retentionMs, dedupRetentionMs, limit }: Required<RetentionRequest>,
  { groups, isExcluded, after }: RetentionScope,
): Promise<RetentionProgress> {
  const positions = JSON.parse(after ?? '{}') as Partial<Record<'payloads' | 'identities', Position>>
  const chosen = `select w.seq from w join ${axis.message} m using (seq)
    where (${groupOf('m')} = any ($5::text[])) <> $6::boolean`
  const keptGroup = isExcluded ? 'null' : groupOf('m')
  const from = fromMicros('$3::bigint')
  return database.transaction('run retention', async (run) => {
    const examine = async (stage: keyof typeof positions, change: string, ageMs: number): Promise<number> => {
      const [last] = await run(
        `with w as materialized (
          select d.seq, d.ended_at from ${axis.done} d
          where ${stage === 'payloads' ? 'not' : ''} d.payload_deleted
            and d.ended_at between ${from} and now() - $1::float8 * interval '1 millisecond'
            and (d.ended_at, d.seq) > (${from}, $4::bigint)
          order by d.ended_at, d.seq limit $2::bigint
        ), ${change}
        select ${micros('w.ended_at')}::text, w.seq::text, count(*) over ()::text
        from w order by w.ended_at desc, w.seq desc limit 1`,
        [ageMs, limit, ...(positions[stage] ?? ['0', '0']), textArray(groups), isExcluded],
      )
      if (last !== undefined) positions[stage] = [String(last[0]), String(last[1])]
      return Number(last?.[2] ?? 0)
    }
    if (!(await takeTurn(run, axis))) return { examined: 0, next: after }
    let examined = await examine('payloads', deletePayloads(axis, chosen, keptGroup), retentionMs)
    // The second position must not pass a row whose payload is still to be deleted.
    if (examined < limit)
      examined = await examine('identities', deleteIdentities(axis, chosen), dedupRetentionMs)
    return { examined, next: JSON.stringify(positions) }
  })
}

/** One instance at a time: others would read the same rows only to skip them, so they return without waiting. */
async function takeTurn(run: Run, axis: AxisNames): Promise<boolean> {
  const [lock] = await run('select pg_try_advisory_xact_lock(hashtextextended($1::text, 0))::text', [
    `retention of ${axis.done}`,
  ])
  return lock?.[0] === 'true'
}

function deletePayloads(axis: AxisNames, sequences: string, keptGroup: string): string {
  return `d as (
    update ${axis.done} d set payload_deleted = true, result = null where d.seq = any (array(${sequences})) returning d.seq
  ), m as (
    update ${axis.message} m set body = null, original_body = null, body_digest = ${storedDigest}, ordering_key = null,
      correlation_id = null, causation_id = null, source_id = null, group_name = ${keptGroup},
      metadata = '{"group":"' || ${keptGroup} || '"}'
    where m.seq in (select d.seq from d) returning m.id
  ), f as (${forgetErrorTexts(axis, 'array(select m.id from m)')})`
}

function deleteIdentities(axis: AxisNames, sequences: string): string {
  return `d as (
    delete from ${axis.done} d where d.seq = any (array(${sequences})) returning d.seq
  ), m as (
    delete from ${axis.message} m where m.seq in (select d.seq from d) returning m.seq
  )`
}
