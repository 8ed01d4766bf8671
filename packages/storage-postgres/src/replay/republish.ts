import type { Replay } from '@litebus/core/adapter'
import { lockLanes, rewindLanes } from '../admin/rewind-lanes.ts'
import type { Run } from '../database/database.ts'
import { copiedColumns, copiedValues } from '../schema/current/group-parts.ts'
import { membersOf } from '../schema/current/json-members.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import { textArray } from '../sql/statement.ts'
import { laneIdSql } from '../sql/stored-message.ts'
import { Selection } from './selection.ts'

/** Returns published rows to the queue of the outbox, and resolves to their sequences. */
export async function republish(
  run: Run,
  names: Names,
  { id, filter }: Replay,
  chosen: readonly string[],
): Promise<readonly string[]> {
  const axis = names.outbox
  const lane = laneIdSql(groupOf('m'))
  const lanes = await run(`select distinct ${lane} from ${axis.message} m where m.seq = any ($1::bigint[])`, [
    chosen,
  ])
  // The relay cannot lease these keys from here to the commit. A later message is thus either seen below, or published afterwards.
  await lockLanes(run, axis, textArray(lanes.flatMap(([name]) => name ?? [])))
  const sql = new Selection(names, filter)
  const marks = sql.bind(JSON.stringify({ replayId: id, replayTo: filter.to }).slice(1, -1), 'text')
  // Leases of schema version 3 find a row below their position only by its due time.
  const rows = await run(
    `with q as (
      update ${axis.message} m set metadata = ${markedMetadata(axis, marks)}
      where m.seq = any (${sql.bind(chosen, 'bigint[]')}) and not ${sql.isSuperseded()}
      returning m.seq, ${lane} as lane, ${groupOf('m')} as group_name, m.tenant, m.priority, m.contract_name as contract
    ), d as (delete from ${axis.done} d where d.seq = any (array(select q.seq from q))), l as (${rewindLanes(axis)})
    insert into ${axis.queue} (seq, due_at, lane, ${copiedColumns})
    select q.seq, clock_timestamp(), q.lane, ${copiedValues('q.', 'q.lane')} from q order by q.seq returning seq::text`,
    sql.values,
  )
  return rows.map(([seq]) => String(seq))
}

/** The metadata of `m`, with the marks of this replay as its last members in place of earlier ones. */
function markedMetadata(axis: AxisNames, marks: string): string {
  return `'{' || concat_ws(',', (select string_agg(to_json(e.key)::text || ':' || e.value, ',' order by e.n)
      from json_each_text(${membersOf(axis, 'm.metadata')}) with ordinality e(key, value, n)
      where e.key not in ('replayId', 'replayTo')), ${marks}) || '}'`
}
