import type { RerunCandidate, RerunStore } from '@litebus/core/adapter'
import { rerunCopy, selectionOfWork, timerLimits } from '@litebus/core/internal'
import { audit } from '../admin/action-log.ts'
import { selectionSql } from '../admin/selection-sql.ts'
import { copiedColumns, copiedValues } from '../schema/current/group-parts.ts'
import { fieldsOf, groupOf, hasIdPrefix, isRerunCopy } from '../schema/current/message-columns.ts'
import type { Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { decodeMetadataIfAny, encodeMetadata, laneIdSql, storedId } from '../sql/stored-message.ts'
import { olderThan } from '../sql/time-sql.ts'
import type { Write } from './actions.ts'

const uuidIn = (fields: string, name: string): string =>
  `substring(${fields} from '"${name}":"([0-9a-f-]{36})"')`

/** Creates the reruns of the inbox. Bodies stay on the server. */
export function createReruns(read: Run, write: Write, names: Names): RerunStore {
  const { message, dead, done, queue, sequence } = names.inbox
  const timerId = `${uuidIn(fieldsOf('m'), 'timerId')}::uuid`
  /** The latest copy of `m` that has succeeded. */
  const lastSuccess = `select case when e.seq is not null and e.is_cancelled is not true then p.id else p.rerun_of end
    from ${done} o join ${message} p on p.id = o.moved_to left join ${done} e on e.seq = p.seq where o.seq = m.seq`
  const kind = `case when d.payload_deleted or m.body is null then 'expired' when ${isRerunCopy('m')} then 'copy' when d.rerun_id is not null then 'rerun'
    when d.is_cancelled or d.moved_to is not null or ${timerId} is not null and (${olderThan('m.created_at', '$2')}
      or exists (select from ${names.timerFiring} f where f.id = ${timerId} and f.is_cancelled)) then 'unhandled' else 'handled' end`
  const rows = `from ${message} m join ${done} d on d.seq = m.seq where m.id = any ($1::uuid[])`
  return {
    async examine(ids) {
      const found = await read(
        `with c as materialized (select m.seq, m.id, m.tenant, m.ordering_key, ${groupOf('m')} as group_name, ${kind} as kind,
          ${uuidIn(fieldsOf('m'), 'originalId')} as message_id, d.moved_to, m.has_steps ${rows}),
        k as materialized (
          select k.*, (select n.id from ${message} n where n.ordering_key = k.ordering_key and n.tenant = k.tenant
            and ${groupOf('n')} = k.group_name and not ${isRerunCopy('n')} order by n.seq desc limit 1) as id
          from (select distinct tenant, ordering_key, group_name from c where ordering_key is not null) k)
        select c.id::text, c.kind, nullif(k.id, c.id)::text, c.message_id, c.moved_to::text, c.has_steps::text
        from c left join k using (tenant, ordering_key, group_name) order by c.seq`,
        [ids, timerLimits.firedMs],
      )
      return found.map(([id, name, last, messageId, copyId, hasSteps]) => ({
        id: String(id),
        kind: name as RerunCandidate['kind'],
        lastOfKey: last ?? undefined,
        messageId: messageId ?? undefined,
        copyId: copyId ?? undefined,
        hasSteps: hasSteps === 'true',
      }))
    },
    async countExpired(filter) {
      const sql = selectionSql(names.inbox, selectionOfWork(filter))
      return Number(
        (await read(`select count(*)::text ${sql.rows} and d.payload_deleted`, sql.values))[0]?.[0],
      )
    },
    async countOvertakenCopies(ids) {
      const [[count] = []] = await read(
        `select count(*)::text from ${message} m join ${dead} x on x.seq = m.seq
        where m.id = any ($1::uuid[]) and not x.blocks and ${isRerunCopy('m')} and exists (select from ${message} n
          where n.ordering_key = m.ordering_key and n.seq > m.seq and n.tenant = m.tenant and ${groupOf('n')} = ${groupOf('m')} offset 0)`,
        [ids],
      )
      return Number(count)
    },
    async countSent(messageIds) {
      // The rows of several groups count as one message.
      const stored = [names.inbox, names.outbox].map(
        (axis) => `select m.contract_name, coalesce(m.source_id, m.id::text) from ${axis.message} m
          where ${hasIdPrefix('m', 'causationId', 'any ($1::text[])')}`,
      )
      const counts = await read(
        `select s.contract_name, count(*)::text from (${stored.join(' union ')}
          union select t.contract_name, t.message_id::text from ${names.timer} t
          where ${uuidIn(fieldsOf('t', 'message'), 'causationId')} = any ($1::text[])) s group by 1`,
        [messageIds],
      )
      return counts.map(([name, count]) => ({ name: String(name), count: Number(count) }))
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
            update ${done} d set moved_to = c.id, rerun_id = $3::uuid, result = case when $4::text is not null then d.result end
            from c where d.seq = c.original
          ), q as (
            insert into ${message} as m (seq, created_at, id, source_id, metadata, group_name, contract_version, tenant, contract_name,
              ordering_key, trace, body, correlation_id, causation_id, priority, rerun_of, rerun_sends)
            select c.seq, clock_timestamp(), c.id, c.source, c.metadata, ${groupOf('m')}, m.contract_version, m.tenant, m.contract_name,
              m.ordering_key, m.trace, m.body, m.correlation_id, m.causation_id, m.priority, coalesce((${lastSuccess}), m.id), $4::text::text[]
            from c join ${message} m on m.seq = c.original order by c.seq
            returning m.seq, ${laneIdSql('m.group_name')} as lane, m.group_name, m.tenant, m.metadata, m.priority, m.contract_name as contract)
          insert into ${queue} (seq, lane, ${copiedColumns}) select q.seq, q.lane, ${copiedValues('q.', 'q.lane')} from q order by q.seq`,
          [
            JSON.stringify(copies),
            sequence,
            rerun.rerunId,
            rerun.sends === undefined ? null : textArray(rerun.sends),
          ],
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
