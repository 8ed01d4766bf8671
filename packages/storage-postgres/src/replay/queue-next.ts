import type { Replay } from '@litebus/core/adapter'
import { lockLanes, rewindLanes } from '../admin/rewind-lanes.ts'
import type { Run } from '../database/database.ts'
import { laneIdSql } from '../database/lane-id.ts'
import { notifyGroup } from '../schema/current/append-wake.ts'
import { copiedColumns, copiedValues } from '../schema/current/group-parts.ts'
import { membersOf } from '../schema/current/json-members.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import type { AxisNames, Names } from '../schema/names.ts'
import { firstWindow, matchingRows, scanArguments, type Window } from './scan.ts'

/** What a step has queued, how many deleted payloads it has passed, and the last sequence that it has examined. */
interface Queued {
  /** An array literal. */
  readonly sequences: string
  readonly deleted: number
  readonly position: string
}

/** Queues the first matching messages of the rest of a replay, in the transaction of `run`. */
export async function queueNext(
  run: Run,
  names: Names,
  { replay, rest, limit }: { readonly replay: Replay; readonly rest: Window; readonly limit: number },
): Promise<Queued> {
  const window = await firstWindow(run, names.outbox, rest)
  // Retention takes the same row locks: a row either keeps its payload, or is counted by the next statement.
  const [[sequences, lanes, last] = []] = await run(
    `select array_agg(c.seq)::text, array_agg(c.lane)::text, case when count(*) = $7::integer then max(c.seq)::text end from (
      select d.seq, ${laneIdSql(groupOf('m'))} as lane
      ${matchingRows(names.outbox)} and not d.payload_deleted order by d.seq limit $7::integer for update of d) c`,
    [...scanArguments(window, replay.filter), limit],
  )
  const position = last ?? window.to
  const [deleted] = await run(
    `select count(*)::text ${matchingRows(names.outbox)} and d.payload_deleted`,
    scanArguments({ ...window, to: position }, replay.filter),
  )
  if (sequences != null) await moveToQueue(run, names, replay.id, [sequences, String(lanes)])
  return { sequences: sequences ?? '{}', deleted: Number(deleted?.[0]), position }
}

/** The metadata of `m`, with the replay id `$3` as its last member in place of an earlier one. */
function markedMetadata(axis: AxisNames): string {
  return `'{' || concat_ws(',', (select string_agg(to_json(e.key)::text || ':' || e.value, ',' order by e.n)
      from json_each_text(${membersOf(axis, 'm.metadata')}) with ordinality e(key, value, n) where e.key <> 'replayId'),
    '"replayId":' || to_json($3::text)::text) || '}'`
}

async function moveToQueue(
  run: Run,
  names: Names,
  replayId: string,
  arrays: readonly [sequences: string, lanes: string],
): Promise<void> {
  const axis = names.outbox
  const given = 'q as (select * from unnest($1::bigint[], $2::text[]) u(seq, lane))'
  // Leases of schema version 3 find a row below their position only by its due time.
  await run(
    `with ${given}, d as (delete from ${axis.done} d where d.seq = any ($1::bigint[])), m as (
      update ${axis.message} m set metadata = ${markedMetadata(axis)} from q where m.seq = q.seq
      returning m.seq, q.lane, ${groupOf('m')} as group_name, m.tenant, m.priority, m.contract_name as contract
    ) insert into ${axis.queue} (seq, due_at, lane, ${copiedColumns})
    select m.seq, clock_timestamp(), m.lane, ${copiedValues('m.', 'm.lane')} from m order by m.seq`,
    [...arrays, replayId],
  )
  // Last, because the relay cannot lease these keys from here to the commit.
  await lockLanes(run, axis, arrays[1])
  await run(
    `with ${given}, l as (${rewindLanes(axis)})
    select ${notifyGroup(names, axis)}::text from ${names.sleeper} t where t.axis = 'outbox' and t.expires_at > now()`,
    arrays,
  )
}
