import type { StoredMessage } from '@litebus/core'
import type { Replay } from '@litebus/core/adapter'
import { defaultGroup, forwardedCopy, lineageOfRow } from '@litebus/core/internal'
import { lockLanes, rewindLanes } from '../admin/rewind-lanes.ts'
import { notifyGroup } from '../schema/current/append-wake.ts'
import { copiedColumns, copiedValues } from '../schema/current/group-parts.ts'
import { membersOf } from '../schema/current/json-members.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import {
  decodeMetadataIfAny,
  encodeMetadata,
  laneIdOf,
  laneIdSql,
  storedGroup,
  storedId,
} from '../sql/stored-message.ts'
import { writersHaveEnded } from './open-writers.ts'
import { beforeOtherReplays } from './other-replays.ts'
import { firstWindow } from './scan.ts'
import { isDelayed, Selection, sourceOf, type Window } from './selection.ts'

/** What a step has queued, how many deleted payloads it has passed, and the last sequence that it has examined. */
interface Queued {
  readonly sequences: readonly string[]
  readonly deleted: number
  readonly position: string
}

/** Queues the first matching messages of the rest of a replay, in the transaction of `run`. Undefined if it has to wait. */
export async function queueNext(
  run: Run,
  names: Names,
  { replay, rest, limit }: { readonly replay: Replay; readonly rest: Window; readonly limit: number },
): Promise<Queued | undefined> {
  const { filter } = replay
  const { axis, table } = sourceOf(names, filter)
  const isLocal = filter.group !== undefined
  // The steps of different replays take turns.
  await run('select pg_advisory_xact_lock(hashtextextended($1::text, 0))::text', [names.replay])
  const whole = await firstWindow(run, table, rest)
  const window = isLocal ? whole : await beforeOtherReplays(run, names, filter, whole)
  if (window.to === window.after) return undefined

  // Retention takes the same row locks: a row either keeps its payload, or is counted below. A copy takes them after its wait.
  const next = new Selection(names, filter)
  const rows = await run(
    `select d.seq::text ${next.rows(window)} and ${next.isSelected()} and ${isLocal ? 'd.body is not null' : 'not d.payload_deleted'}
      and not ${next.isSuperseded()} order by d.seq limit ${next.bind(limit, 'integer')} ${isLocal ? '' : 'for update of d'}`,
    next.values,
  )
  const chosen = rows.map(([seq]) => String(seq))
  const position = chosen[limit - 1] ?? window.to
  const sequences =
    chosen.length === 0 ? [] : await (isLocal ? copyToGroup : republish)(run, names, replay, chosen)
  if (sequences === undefined) return undefined
  const passed = new Selection(names, filter)
  const [deleted] = await run(
    `select count(*)::text ${passed.rows({ ...window, to: position })} and ${passed.isSelected()} and m.body is null`,
    passed.values,
  )
  if (sequences.length > 0)
    await run(
      `select ${notifyGroup(names, axis)}::text from ${names.sleeper} t where t.axis = $1::text and t.expires_at > now()`,
      [axis.axis],
    )
  return { sequences, deleted: Number(deleted?.[0]), position }
}

/**
 * Copies inbox rows to the group of a replay, under the ids that a send would have given them, so that the unique indexes skip
 * what the group has. Bodies stay on the server. Resolves to the new sequences, or to undefined if it has to wait.
 */
async function copyToGroup(
  run: Run,
  names: Names,
  { id: replayId, filter }: Replay,
  chosen: readonly string[],
): Promise<readonly string[] | undefined> {
  const { inbox } = names
  const { group = defaultGroup } = filter
  const rows = await run(
    `select m.seq::text, nextval($3::text::regclass)::text, m.id::text, m.metadata, m.idempotency_key, m.tenant, m.ordering_key,
      (select l.lineage from ${names.lineage} l where l.contract_name = m.contract_name and l.group_name = $2::text)
    from ${inbox.message} m where m.seq = any ($1::bigint[]) order by m.seq`,
    [chosen, group, inbox.sequence],
  )
  const copies = rows.flatMap(([original, seq, id, metadata, idempotencyKey, tenant, key, known]) => {
    const row = {
      ...decodeMetadataIfAny(metadata ?? '{}'),
      id,
      idempotencyKey: idempotencyKey ?? undefined,
    } as StoredMessage
    const lineage = known ?? group
    if (lineage === lineageOfRow(row)) return []
    const copy = forwardedCopy(row, { group, lineage })
    return {
      original,
      seq,
      id: copy.id,
      key: copy.idempotency?.key,
      source: storedId(copy.sourceId),
      metadata: encodeMetadata({ ...copy, replayId }),
      lane: key == null ? undefined : laneIdOf(String(tenant), key, group),
    }
  })
  // A newer message with a lower sequence must be visible below. One with a higher sequence waits for the key's mutex.
  if (filter.newestOnly !== undefined && !(await writersHaveEnded(run, inbox))) return undefined
  await run(`select from ${inbox.message} m where m.seq = any ($1::bigint[]) order by m.seq for update`, [
    chosen,
  ])
  await lockLanes(run, inbox, textArray(copies.flatMap(({ lane }) => lane ?? [])))
  const sql = new Selection(names, filter)
  const inserted = await run(
    `with c as (
      select * from json_to_recordset(${sql.bind(JSON.stringify(copies), 'text::json')})
        c (original bigint, seq bigint, id uuid, key text, source text, metadata text)
    ), w as materialized (
      select c.seq, x.due_at from c join ${inbox.queue} x on x.seq = c.original where ${isDelayed('x')}
    ), q as (
      insert into ${inbox.message} as m (seq, created_at, id, idempotency_key, source_id, metadata, group_name, contract_version,
        tenant, contract_name, ordering_key, trace, body, body_digest, correlation_id, causation_id, priority)
      select c.seq, clock_timestamp(), c.id, c.key, c.source, c.metadata, ${sql.bind(storedGroup(group), 'text')}, m.contract_version,
        m.tenant, m.contract_name, m.ordering_key, m.trace, m.body, m.body_digest, m.correlation_id, m.causation_id, m.priority
      from c join ${inbox.message} m on m.seq = c.original where m.body is not null and not ${sql.isSuperseded()} order by c.seq on conflict do nothing
      returning m.seq, ${laneIdSql('m.group_name')} as lane, m.group_name, m.tenant, m.metadata, m.priority, m.contract_name as contract
    ), l as (${rewindLanes(inbox)})
    insert into ${inbox.queue} (seq, due_at, lane, ${copiedColumns})
    select q.seq, (select w.due_at from w where w.seq = q.seq), q.lane, ${copiedValues('q.', 'q.lane')} from q order by q.seq returning seq::text`,
    sql.values,
  )
  return inserted.map(([seq]) => String(seq))
}

/** Returns published rows to the queue of the outbox, and resolves to their sequences. */
async function republish(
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
      returning m.seq, ${lane} as lane, ${groupOf('m')} as group_name, m.tenant, m.metadata, m.priority, m.contract_name as contract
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
