import type { MessageFilter } from '@litebus/core'
import { selectionOfFilter } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { forgetErrorTexts } from '../schema/current/history-tables.ts'
import type { AxisNames } from '../sql/names.ts'
import { selectionSql } from './selection-sql.ts'
import { isHeld } from '../sql/message-state.ts'

/** Rows per statement; more would hold locks and a snapshot for too long. */
const portion = 5000

/** Deletes messages that are not leased, in batches of one transaction each. */
export async function purge(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  { filter, limit }: { readonly filter: MessageFilter; readonly limit: number },
): Promise<number> {
  const { rows, seq, values } = selectionSql(axis, selectionOfFilter(filter))
  // Purging a job appends its report to a saga, which must stay.
  const [last] = await database.read('purge messages', `select max(m.seq)::text from ${axis.message} m`, [])
  let purged = 0
  for (;;) {
    const count = Math.min(portion, limit - purged)
    if (count <= 0) return purged
    const deleted = await database.contended({ doing: 'purge messages' }, async (run) => {
      const chosen = await run(
        `select m.seq::text, (q.seq is not null)::text ${rows} and not ${isHeld} and ${seq} <= $${String(values.length + 2)}::bigint
        order by ${seq} limit $${String(values.length + 1)}::bigint`,
        [...values, count, last?.[0]],
      )
      if (chosen.length === 0) return 0
      return deleteRows(run, axis, chosen)
    })
    purged += deleted
    if (deleted === 0) return purged
  }
}

/** Deletes messages, each given as its sequence and whether it is in the queue. Returns their number. */
export async function deleteRows(
  run: (text: string, values: readonly unknown[]) => Promise<readonly (readonly (string | null)[])[]>,
  axis: AxisNames,
  chosen: readonly (readonly (string | null)[])[],
): Promise<number> {
  const queued = chosen.filter(([, isQueued]) => isQueued === 'true').map(([sequence]) => sequence)
  const ended = chosen.filter(([, isQueued]) => isQueued !== 'true').map(([sequence]) => sequence)
  // A lease call briefly locks waiting rows that it does not lease, and those must not be skipped.
  await run(
    `select q.seq::text from ${axis.queue} q where q.seq = any ($1::bigint[]) and q.lease_expires_at is null
    order by q.seq for update`,
    [queued],
  )
  const unleased = `select q.seq from ${axis.queue} q where q.seq = any ($1::bigint[])
    and (q.lease_expires_at is null or q.lease_expires_at <= clock_timestamp()) order by q.seq for update skip locked`
  if (axis.axis === 'inbox') {
    // A job is cancelled first, so that it reports to its saga, and cancels its children.
    await run(
      `with q as (
        delete from ${axis.queue} q where q.seq = any (array(${unleased}))
          and (q.is_awaited or (select m.has_steps from ${axis.message} m where m.seq = q.seq))
        returning q.seq
      ), x as (
        delete from ${axis.dead} x where x.seq = any ($2::bigint[]) and (select m.has_steps from ${axis.message} m where m.seq = x.seq)
        returning x.seq
      ) insert into ${axis.done} (seq, ended_at, is_cancelled) select g.seq, clock_timestamp(), true from (table q union all table x) g`,
      [queued, ended],
    )
    const cancelled = await run(
      `select d.seq::text from ${axis.done} d where d.seq = any ($1::bigint[]) and d.is_cancelled`,
      [queued],
    )
    ended.push(...cancelled.map(([sequence]) => sequence))
  }
  const deleted = await run(
    `with q as (
      delete from ${axis.queue} q where q.seq = any (array(${unleased}))
      returning q.seq
    ), d as (
      delete from ${axis.done} d where d.seq = any ($2::bigint[]) returning d.seq
    ), x as (
      delete from ${axis.dead} x where x.seq = any ($2::bigint[]) returning x.seq
    ), m as (
      delete from ${axis.message} m using (
        select q.seq from q union all select d.seq from d union all select x.seq from x
      ) g where m.seq = g.seq
      returning m.id
    ) select m.id::text from m`,
    [queued, ended],
  )
  await run(forgetErrorTexts(axis, '$1::uuid[]'), [deleted.map(([id]) => id)])
  return deleted.length
}
