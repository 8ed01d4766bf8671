import type { RerunCandidate, RerunStore } from '@litebus/core/adapter'
import { rerunCopy, selectionOfWork, timerLimits } from '@litebus/core/internal'
import { selectionSql } from '../admin/selection-sql.ts'
import type { Run } from '../database/database.ts'
import { laneIdSql } from '../database/lane-id.ts'
import { decodeMetadataIfAny, encodeMetadata } from '../database/metadata.ts'
import { olderThan } from '../database/older-than.ts'
import { copiedColumns, copiedValues } from '../schema/current/group-parts.ts'
import { fieldsOf, groupOf, isRerunCopy, storedId } from '../schema/current/message-columns.ts'
import type { Names } from '../schema/names.ts'
import { audit } from './action-log.ts'
import type { Write } from './actions.ts'

/** Creates the reruns of the inbox. Bodies stay on the server. */
export function createReruns(read: Run, write: Write, names: Names): RerunStore {
  const { message, done, queue, sequence } = names.inbox
  const timerId = `substring(${fieldsOf('m')} from '"timerId":"([0-9a-f-]{36})"')::uuid`
  const kind = `case when d.payload_deleted or m.body is null then 'expired' when ${isRerunCopy('m')} then 'copy' when d.rerun_id is not null then 'rerun'
    when d.is_cancelled or d.moved_to is not null or ${timerId} is not null and (${olderThan('m.created_at', '$2')}
      or exists (select from ${names.timerFiring} f where f.id = ${timerId} and f.is_cancelled)) then 'unhandled' else 'handled' end`
  const rows = `from ${message} m join ${done} d on d.seq = m.seq where m.id = any ($1::uuid[])`
  return {
    async examine(ids) {
      const found = await read(
        `with c as materialized (select m.seq, m.id, m.tenant, m.ordering_key, ${groupOf('m')} as group_name, ${kind} as kind ${rows}),
        k as materialized (
          select k.*, (select n.id from ${message} n where n.ordering_key = k.ordering_key and n.tenant = k.tenant
            and ${groupOf('n')} = k.group_name and not ${isRerunCopy('n')} order by n.seq desc limit 1) as id
          from (select distinct tenant, ordering_key, group_name from c where ordering_key is not null) k)
        select c.id::text, c.kind, nullif(k.id, c.id)::text from c left join k using (tenant, ordering_key, group_name) order by c.seq`,
        [ids, timerLimits.firedMs],
      )
      return found.map(([id, name, last]) => ({
        id: String(id),
        kind: name as RerunCandidate['kind'],
        lastOfKey: last ?? undefined,
      }))
    },
    async countExpired(filter) {
      const sql = selectionSql(names.inbox, selectionOfWork(filter))
      return Number(
        (await read(`select count(*)::text ${sql.rows} and d.payload_deleted`, sql.values))[0]?.[0],
      )
    },
    queue: (ids, rerun, note) =>
      write(async (run) => {
        // The lock also gives this transaction its id before its sequences, as leases expect of every writer.
        const originals = await run(
          `select m.seq::text, m.id::text, m.metadata ${rows} and ${kind} = any ($3::text[]) order by d.seq for update of d`,
          [ids, timerLimits.firedMs, rerun.again ? ['handled', 'rerun'] : ['handled']],
        )
        const copies = originals.map(([original, id, metadata]) => {
          const copy = rerunCopy(
            { ...decodeMetadataIfAny(metadata ?? '{}'), id: String(id), rerunPosition: Number(original) },
            rerun,
          )
          return { original, id: copy.id, source: storedId(copy.sourceId), metadata: encodeMetadata(copy) }
        })
        if (copies.length === 0) return 0
        await run(
          `with c as materialized (
            select c.*, nextval($2::text::regclass) as seq
            from json_to_recordset($1::text::json) c (original bigint, id uuid, source text, metadata text)
          ), d as (
            update ${done} d set moved_to = c.id, rerun_id = $3::uuid, result = null from c where d.seq = c.original
          ), q as (
            insert into ${message} as m (seq, created_at, id, source_id, metadata, group_name, contract_version, tenant, contract_name,
              ordering_key, trace, body, correlation_id, causation_id, priority)
            select c.seq, clock_timestamp(), c.id, c.source, c.metadata, ${groupOf('m')}, m.contract_version, m.tenant, m.contract_name,
              m.ordering_key, m.trace, m.body, m.correlation_id, m.causation_id, m.priority
            from c join ${message} m on m.seq = c.original order by c.seq
            returning m.seq, ${laneIdSql('m.group_name')} as lane, m.group_name, m.tenant, m.priority, m.contract_name as contract)
          insert into ${queue} (seq, lane, ${copiedColumns}) select q.seq, q.lane, ${copiedValues('q.', 'q.lane')} from q order by q.seq`,
          [JSON.stringify(copies), sequence, rerun.rerunId],
        )
        const messageIds = originals.map(([, id]) => String(id))
        await audit(run, names, {
          ...note,
          action: 'runNow',
          rerunId: rerun.rerunId,
          axis: 'inbox',
          messageIds,
        })
        return copies.length
      }),
  }
}
