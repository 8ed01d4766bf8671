import type { RetentionRequest, RetentionResult } from '@litebus/core'
import type { EndedElsewhere, MessageAdministration, RetentionScope } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { fromMicros, micros, rowByRow } from '../schema/current/function-parts.ts'
import { forgetErrorTexts } from '../schema/current/history-tables.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import { isUnknownSender, lastEndOf, mayBeElsewhere, senderOf } from '../schema/current/senders.ts'
import { sortedDigest, storedDigest } from '../schema/encrypted-sql.ts'
import type { AxisNames } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { olderThan } from '../sql/time-sql.ts'

interface Target {
  readonly database: Database
  readonly axis: AxisNames
  readonly inbox: AxisNames
  /** Monotonic milliseconds. */
  readonly monotonic: () => number
}

/** Completion time in microseconds, and sequence. */
type Position = readonly [string, string]

/** Where the stages of the next run begin. Rows that stay would otherwise be read in each run, and hide those behind them. */
interface Cursor {
  readonly payloads?: Position | undefined
  readonly identities?: Position | undefined
  /** Present if `identities` has passed held rows: where to read them again, and when, in monotonic milliseconds. */
  readonly revisit?: { readonly from: Position | undefined; readonly at: number } | undefined
}

/** What one statement has read. `held` rows are old enough, but their senders can still repeat them. */
interface Batch {
  readonly examined: number
  readonly changed: number
  readonly held: number
  readonly last: Position | undefined
}

const start: Position = ['0', '0']
const revisitMs = 86_400_000

/** The retention of one axis. The done table holds only succeeded messages, so pending or delayed ones are never affected. */
export interface Retention {
  /** Deletes by completion time, oldest first: payloads after `retentionMs`, ids and keys after `dedupRetentionMs`. */
  run(request: Required<RetentionRequest>, elsewhere?: EndedElsewhere): Promise<RetentionResult>
  /** The same for some groups. The rows of the others stay at the front of the indexes. */
  runForGroups(
    request: Required<RetentionRequest>,
    scope: RetentionScope,
    elsewhere?: EndedElsewhere,
  ): ReturnType<MessageAdministration['runGroupRetention']>
}

export function createRetention({ database, axis, inbox, monotonic }: Target): Retention {
  /** The cursor of the runs for all groups. */
  let own: Cursor = {}

  /** Moves the position of the identities past a batch, or back to the held rows once a day, if nothing else is left. */
  const advance = (cursor: Cursor, { last, held }: Batch, isFull: boolean): Cursor => {
    const { identities, revisit } = cursor
    if (!isFull && revisit !== undefined && revisit.at <= monotonic())
      return { ...cursor, identities: revisit.from, revisit: undefined }
    const next = revisit ?? (held > 0 ? { from: identities, at: monotonic() + revisitMs } : undefined)
    return { ...cursor, identities: last ?? identities, revisit: next }
  }
  const from = fromMicros('$3::bigint')
  const window = (stage: string, locking = ''): string => `w as materialized (
    select d.seq, d.ended_at, d.moved_to from ${axis.done} d
    where ${stage} and d.ended_at between ${from} and now() - $1::float8 * interval '1 millisecond'
      and (d.ended_at, d.seq) > (${from}, $4::bigint)
    order by d.ended_at, d.seq limit $2::bigint ${locking})`
  const messages = `lateral (select m.*, ${senderOf('m')}::uuid as sender from ${axis.message} m where m.seq = w.seq ${rowByRow}) m`
  /** Asks the other partitions before the transaction begins. A row that becomes old enough meanwhile stays until a later run. */
  const askOthers = async (
    elsewhere: EndedElsewhere,
    { dedupRetentionMs, limit }: Required<RetentionRequest>,
    { payloads = start, identities = start }: Cursor,
  ): Promise<readonly string[]> => {
    const stages = { 'not d.payload_deleted': payloads, 'd.payload_deleted': identities }
    const senders = new Set<string>()
    for (const [stage, position] of Object.entries(stages)) {
      const sql = `with ${window(stage)} select m.sender::text from w, ${messages} where ${isUnknownSender(inbox, 'm.sender')}`
      const read = withPlannerSettings(database, 'run retention')
      for (const [id] of await read(sql, [dedupRetentionMs, limit, ...position])) senders.add(String(id))
    }
    return elsewhere([...senders], dedupRetentionMs)
  }
  const identities = (condition: string, ended: string): string => `c as materialized (
      select w.seq, (${lastEndOf(inbox, 'array[m.sender, w.moved_to]')} > now() - $1::float8 * interval '1 millisecond') is true
        or ${mayBeElsewhere(inbox, 'm.sender', ended)} as is_held
      from w, ${messages} where ${condition}
    ), ${deleteIdentities(axis, 'select c.seq from c where not c.is_held')}`
  const examine = async (run: Run, clauses: string, held: string, values: unknown[]): Promise<Batch> => {
    const [row] = await run(
      `with ${clauses} select ${micros('w.ended_at')}::text, w.seq::text, count(*) over ()::text,
        (select count(*) from m)::text, (${held})::text from w order by w.ended_at desc, w.seq desc limit 1`,
      values,
    )
    return {
      examined: Number(row?.[2] ?? 0),
      changed: Number(row?.[3] ?? 0),
      held: Number(row?.[4] ?? 0),
      last: row && [String(row[0]), String(row[1])],
    }
  }
  const countHeld = 'select count(*) from c where c.is_held'

  return {
    async run(request, elsewhere) {
      const { retentionMs, dedupRetentionMs, limit } = request
      const oldest = `select d.seq from ${axis.done} d
        where not d.payload_deleted and ${olderThan('d.ended_at', '$1')} order by d.ended_at limit $2::bigint for update skip locked`
      const cursor = own
      const ended = elsewhere && (await askOthers(elsewhere, request, cursor))
      const result = await database.transaction('run retention', async (run) => {
        if (!(await takeTurn(run, axis))) return undefined
        const [[payloads] = []] = await run(
          `with ${deletePayloads(axis, oldest, 'null')} select count(*)::text from m`,
          [retentionMs, limit],
        )
        const clauses = `${window('d.payload_deleted', 'for update skip locked')}, ${identities('true', '$5')}`
        const values = [dedupRetentionMs, limit, ...(cursor.identities ?? start), ended ?? null]
        return { payloads: Number(payloads), batch: await examine(run, clauses, countHeld, values) }
      })
      if (result === undefined) return { payloads: 0, identities: 0 }
      const { payloads, batch } = result
      const { changed, held, examined } = batch
      // A few held rows cost less to read again than to keep for another day.
      const passes = examined === limit && held > 0
      own = advance(cursor, passes ? batch : { ...batch, held: 0, last: undefined }, examined === limit)
      return { payloads, identities: changed, ...(held > 0 && { held }) }
    },
    async runForGroups(request, { groups, isExcluded, after }, elsewhere) {
      const { retentionMs, dedupRetentionMs, limit } = request
      const given = JSON.parse(after ?? '{}') as Cursor
      const ended = elsewhere && (await askOthers(elsewhere, request, given))
      const isChosen = `(${groupOf('m')} = any ($5::text[])) <> $6::boolean`
      const chosen = `select w.seq from w join ${axis.message} m using (seq) where ${isChosen}`
      const valuesOf = (ageMs: number, position = start): unknown[] => [
        ageMs,
        limit,
        ...position,
        textArray(groups),
        isExcluded,
      ]
      return database.transaction('run retention', async (run) => {
        if (!(await takeTurn(run, axis))) return { examined: 0, next: after }
        const strip = deletePayloads(axis, chosen, isExcluded ? 'null' : groupOf('m'))
        const first = await examine(
          run,
          `${window('not d.payload_deleted')}, ${strip}`,
          '0',
          valuesOf(retentionMs, given.payloads),
        )
        const cursor = { ...given, payloads: first.last ?? given.payloads }
        // The second position must not pass a row whose payload is still to be deleted.
        if (first.examined === limit) return { examined: limit, next: JSON.stringify(cursor) }
        const clauses = `${window('d.payload_deleted')}, ${identities(isChosen, '$7')}`
        const batch = await examine(run, clauses, countHeld, [
          ...valuesOf(dedupRetentionMs, cursor.identities),
          ended ?? null,
        ])
        return {
          examined: batch.examined,
          next: JSON.stringify(advance(cursor, batch, batch.examined === limit)),
        }
      })
    },
  }
}

/**
 * One instance at a time: others would read the same rows only to skip them, so they return without waiting. It also turns
 * JIT off, since compiling the search for senders takes far longer than running it.
 */
async function takeTurn(run: Run, axis: AxisNames): Promise<boolean> {
  const [lock] = await run(
    `select pg_try_advisory_xact_lock(hashtextextended($1::text, 0))::text, set_config('jit', 'off', true)`,
    [`retention of ${axis.done}`],
  )
  return lock?.[0] === 'true'
}

function deletePayloads(axis: AxisNames, sequences: string, keptGroup: string): string {
  return `d as (
    update ${axis.done} d set payload_deleted = true, result = null, failures = null where d.seq = any (array(${sequences})) returning d.seq
  ), m as (
    update ${axis.message} m set body = null, original_body = null, body_digest = ${storedDigest}, ordering_key = null,
      correlation_id = null, causation_id = ${senderOf('m')}, source_id = null, group_name = ${keptGroup},
      metadata = '{' || nullif(concat_ws(',', '"group":"' || ${keptGroup} || '"', '"sortedDigest":"' || ${sortedDigest} || '"'), '') || '}'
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
