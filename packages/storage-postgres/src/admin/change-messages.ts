import type { ListRange, MessageChange, WorkStore } from '@litebus/core/adapter'
import { isNewestFirst, selectionOfChange } from '@litebus/core/internal'
import { cancelAsOperator, rowsOfLane } from '../schema/current/function-parts.ts'
import { cleansUp, skipsCleanupSetting, storeCancellations } from '../schema/current/lifetime-parts.ts'
import { wakeUp } from '../schema/current/line.ts'
import { storedDigest } from '../schema/encrypted-sql.ts'
import type { AxisNames } from '../sql/names.ts'
import { textArray, type Row, type Run } from '../sql/statement.ts'
import { deleteRows } from './purge.ts'
import { requeueLocked } from './requeue.ts'
import { lockLanes } from './rewind-lanes.ts'
import { selectionSql } from './selection-sql.ts'
import { isHeld } from '../sql/message-state.ts'

const appliesTo: Readonly<Record<MessageChange['action'], string>> = {
  runNow: 'q.lease_expires_at is null and q.due_at > now()',
  cancel: 'q.seq is not null',
  skip: 'x.blocks and x.lane is not null',
  retry: 'x.seq is not null',
  purge: `not ${isHeld}`,
  correct: '(x.seq is not null or q.seq is not null and q.lease_expires_at is null)',
}

/** The messages to which a change applies. */
export function changedRows(names: AxisNames, change: MessageChange): ReturnType<typeof selectionSql> {
  const sql = selectionSql(names, selectionOfChange(change))
  return { ...sql, rows: `${sql.rows} and ${appliesTo[change.action]}` }
}

/**
 * Locks messages, each given as its sequence and lane: dead letters before key mutexes, as a requeue does,
 * and key mutexes before queue rows, as a lease does.
 */
export async function lockRows(
  run: Run,
  names: AxisNames,
  chosen: readonly Row[],
): Promise<{ locked: readonly string[]; lanes: readonly string[] }> {
  const lock = (table: string, more: typeof chosen = []): ReturnType<Run> =>
    run(`select t.seq::text from ${table} t where t.seq = any ($1::bigint[]) order by t.seq for update`, [
      [...chosen, ...more].map(([seq]) => seq),
    ])
  const lanes = [...new Set(chosen.flatMap(([, lane]) => lane ?? []))]
  const letters = await lock(names.dead)
  await lockLanes(run, names, textArray(lanes))
  // A wake-up locks the first remaining row of its key. Out of sequence order, that could deadlock with a worker.
  const heads = await run(
    `select f.seq::text from unnest($1::text[]) u(lane), lateral (select q.seq from ${names.queue} q
      where ${rowsOfLane('u.lane', '0')} and q.seq <> all ($2::bigint[]) order by q.lane, q.seq limit 1) f`,
    [lanes, chosen.map(([seq]) => seq)],
  )
  const locked = [...letters, ...(await lock(names.queue, heads)), ...(await lock(names.done))]
    .map(([seq]) => String(seq))
    .filter((seq) => !heads.some(([head]) => head === seq))
  return { locked, lanes }
}

/** Locks a range of the messages of a change. */
export async function lockChangedRows(
  run: Run,
  names: AxisNames,
  change: MessageChange,
  { limit, after }: ListRange,
): Promise<{ rows: readonly Row[]; lanes: readonly string[]; next: [string] | undefined }> {
  const all = changedRows(names, change)
  const [beyond, direction] = isNewestFirst(change) ? ['<', 'desc'] : ['>', 'asc']
  const rest = after === undefined ? '' : `and ${all.seq} ${beyond} ${all.bind(after[0], 'bigint')}`
  // With a small limit, the planner would rather walk the whole inbox in this order than look the ids up.
  const order = change.filter.ids === undefined ? all.seq : `${all.seq} + 0`
  const chosen = await run(
    `select ${all.seq}::text, coalesce(q.lane, x.lane) ${all.rows} ${rest}
    order by ${order} ${direction} limit ${all.bind(limit, 'integer')}`,
    all.values,
  )
  const { locked, lanes } = await lockRows(run, names, chosen)
  // A row may have changed before it was locked.
  const still = changedRows(names, change)
  const rows = await run(
    `select m.seq::text, (q.seq is not null)::text, m.id::text ${still.rows} and ${still.seq} = any (${still.bind(locked, 'bigint[]')}) order by m.seq`,
    still.values,
  )
  return { rows, lanes, next: chosen.length < limit ? undefined : [String(chosen.at(-1)?.[0])] }
}

/** Stores the cancellations of the jobs that clean up among some locked rows, which start with their sequence. Returns those rows. */
export async function cancelWithCleanup(
  run: Run,
  names: AxisNames,
  rows: readonly Row[],
): Promise<readonly Row[]> {
  if (names.axis === 'outbox') return []
  const found = await run(
    `with c as (${storeCancellations(names, '$1::bigint[]')})
    select q.seq::text from ${names.queue} q where q.seq = any ($1::bigint[]) and ${cleansUp(names)}`,
    [rows.map(([seq]) => seq)],
  )
  const seqs = new Set(found.flat())
  return rows.filter(([seq = null]) => seqs.has(seq))
}

/** Changes a range of messages in the transaction of `run`. */
export async function changeMessages(
  run: Run,
  names: AxisNames,
  change: MessageChange,
  range: ListRange,
): ReturnType<WorkStore['changeMessages']> {
  const { rows, lanes, next } = await lockChangedRows(run, names, change, range)
  const seqs = rows.map(([seq]) => seq)
  let cleaningUp: readonly Row[] = []
  switch (change.action) {
    case 'runNow':
      await run(
        `update ${names.queue} set due_at = clock_timestamp(), queued_at = clock_timestamp() where seq = any ($1::bigint[])`,
        [seqs],
      )
      await endBackoffs(run, names, seqs)
      break
    case 'cancel':
      if (change.skipsCleanup === true) await run(`select set_config(${skipsCleanupSetting}, 'on', true)`, [])
      else cleaningUp = await cancelWithCleanup(run, names, rows)
      await run(cancelAsOperator(names, '$1::bigint[]'), [
        rows.filter((row) => !cleaningUp.includes(row)).map(([seq]) => seq),
      ])
      break
    case 'skip':
      await run(`update ${names.dead} set blocks = false where seq = any ($1::bigint[])`, [seqs])
      await run(wakeSql(names), [lanes])
      break
    case 'retry':
      await requeueLocked(run, names, rows)
      break
    case 'purge':
      await deleteRows(run, names, rows)
      break
    case 'correct':
      // With the digest of the original, a redelivery of that is still a duplicate.
      await run(
        `update ${names.message} m set original_body = coalesce(original_body, body), body_digest = ${storedDigest},
          body = decode($2::text, 'base64') where seq = any ($1::bigint[])`,
        [seqs, Buffer.from(change.body).toString('base64')],
      )
  }
  const idsOf = (some: readonly Row[]): string[] => some.map(([, , id]) => String(id))
  return { ids: idsOf(rows), next, ...(cleaningUp.length > 0 && { cleaningUp: idsOf(cleaningUp) }) }
}

/** Makes the steps due that wait for their next attempt. A role may be allowed to change messages, but not their steps. */
async function endBackoffs(run: Run, { message, step }: AxisNames, seqs: readonly unknown[]): Promise<void> {
  if (step === undefined) return
  const workflows = await run(
    `select m.id::text from ${message} m where m.seq = any ($1::bigint[]) and m.step_writer = 'workflow'
    and has_table_privilege($2::text, 'select') and has_table_privilege($2::text, 'update')`,
    [seqs, step],
  )
  if (workflows.length === 0) return
  // The times of steps are by the clock of the bus.
  await run(
    `update ${step} set due_at = started_at where id = any ($1::uuid[]) and kind = 'step' and ended_at is null and due_at is not null`,
    [workflows.flat()],
  )
}

/** A skipped dead letter stops being the anchor without being deleted, so no trigger wakes its key. */
function wakeSql({ queue }: AxisNames): string {
  return `update ${queue} q set is_anchor = true, ${wakeUp} where q.seq = any (array(
    select f.seq from unnest($1::text[]) u(lane), lateral (
      select q.seq from ${queue} q where ${rowsOfLane('u.lane', '0')} order by q.lane, q.seq limit 1 for update) f))`
}
