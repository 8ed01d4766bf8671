import type { StoredMessage } from '@litebus/core'
import type { Replay } from '@litebus/core/adapter'
import { defaultGroup, forwardedCopy, lineageOfRow } from '@litebus/core/internal'
import { lockLanes, rewindLanes } from '../admin/rewind-lanes.ts'
import type { Run } from '../database/database.ts'
import { copiedColumns, copiedValues } from '../schema/current/group-parts.ts'
import type { Names } from '../sql/names.ts'
import { textArray } from '../sql/statement.ts'
import {
  storedGroup,
  laneIdOf,
  laneIdSql,
  decodeMetadataIfAny,
  encodeMetadata,
  storedId,
} from '../sql/stored-message.ts'
import { writersHaveEnded } from './open-writers.ts'
import { isDelayed, Selection } from './selection.ts'

/**
 * Copies inbox rows to the group of a replay, under the ids that a send would have given them, so that the unique indexes skip
 * what the group has. Bodies stay on the server. Resolves to the new sequences, or to undefined if it has to wait.
 */
export async function copyToGroup(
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
      returning m.seq, ${laneIdSql('m.group_name')} as lane, m.group_name, m.tenant, m.priority, m.contract_name as contract
    ), l as (${rewindLanes(inbox)})
    insert into ${inbox.queue} (seq, due_at, lane, ${copiedColumns})
    select q.seq, (select w.due_at from w where w.seq = q.seq), q.lane, ${copiedValues('q.', 'q.lane')} from q order by q.seq returning seq::text`,
    sql.values,
  )
  return inserted.map(([seq]) => String(seq))
}
