import type { ErasureSelection, TracedErasure } from '@litebus/core/adapter'
import { senderOf } from '../schema/current/senders.ts'
import {
  addedIdsOf,
  erases,
  failurePrefix,
  isSelectedDelivery,
  sagaPrefix,
  unreadableContract,
  type ErasureKind,
} from '@litebus/core/internal'
import { lockRows } from '../admin/change-messages.ts'
import { forgetErrorTexts } from '../schema/current/history-tables.ts'
import { groupOf, hasAnyId, hasId } from '../schema/current/message-columns.ts'
import { keyOfMessage, needsKey } from '../schema/encrypted-sql.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import { plainArray, type Row, type Run } from '../sql/statement.ts'
import { decodeMetadataIfAny } from '../sql/stored-message.ts'
import { bindTo, equals, type Bind, type Found, type Source } from './source.ts'

/** Their headers are compared outside the database, whose JSON types reject some values. */
const isUnreadable = `m.contract_name = ${literal(unreadableContract.name)} and m.body is not null`

/** The messages of an axis. An erased one is a done row without payload, which neither redrive nor replay takes. */
export function messageSource(names: AxisNames, erasure: TracedErasure, jobKey: string): Source {
  const { axis, message, queue, dead, done } = names
  const trail = addedIdsOf(erasure)
  const mayFollow = (bind: Bind): string =>
    `m.body is not null and ${equals('m.tenant', erasure.tenant, bind)}`
  const isCandidate = (bind: Bind): string =>
    `(${isUnreadable} or ${isSelected(names, erasure, bind)} or m.id = any (${bind(plainArray([...trail]), 'uuid[]')}) and ${mayFollow(bind)})`
  const find = async (run: Run, keys: readonly Row[]): Promise<(Found & { readonly place: Row })[]> => {
    const values = [keys.map(([seq]) => seq)]
    const bind = bindTo(values)
    const rows = await run(
      `select case when q.seq is not null then 'unfinishedMessages' when x.seq is not null then 'deadLetters'
          when m.body is null then 'remnants' else 'finishedMessages' end, m.id::text,
        case when ${isUnreadable} then coalesce(m.metadata, '{}') end, m.seq::text, coalesce(q.lane, x.lane),
        (${isSelected(names, erasure, bind)})::text, (${mayFollow(bind)})::text, ${keyOfMessage}
      from ${message} m left join ${queue} q on q.seq = m.seq and q.seq = any ($1::bigint[])
        left join ${dead} x on x.seq = m.seq and x.seq = any ($1::bigint[])
      where m.seq = any ($1::bigint[]) order by m.seq`,
      values,
    )
    return rows
      .filter(([, id, metadata, , , matches, isInScope, keyId]) => {
        if (isInScope === 'true' && trail.has(String(id))) return true
        return metadata == null
          ? matches === 'true'
          : isSelectedDelivery(erasure, { ...decodeMetadataIfAny(metadata), id: String(id), keyIds: [keyId] })
      })
      .map((row) => ({ kind: row[0] as ErasureKind, id: String(row[1]), place: row.slice(3, 5) }))
  }
  return {
    table: message,
    axis,
    key: { seq: 'bigint' },
    batchSize: 500,
    isCandidate,
    find,
    async erase(run, keys) {
      const erasable = async (among: readonly Row[]): ReturnType<typeof find> =>
        (await find(run, among)).filter(({ kind }) => erases(erasure, kind))
      const chosen = (await erasable(keys)).map(({ place }) => place)
      if (chosen.length === 0) return []
      const { locked } = await lockRows(run, names, chosen)
      const rows = await erasable(locked.map((seq) => [seq]))
      const seqs = rows.map(({ place: [seq] }) => seq)
      // First, since its triggers copy error texts, and report a job to a saga that continues.
      await run(
        `with q as (delete from ${queue} where seq = any ($1::bigint[]) returning seq),
          x as (delete from ${dead} where seq = any ($1::bigint[]) returning seq)
        insert into ${done} (seq, ended_at, is_cancelled)
        select seq, clock_timestamp(), true from (select seq from q union all select seq from x) g`,
        [seqs],
      )
      await run(
        `with d as (update ${done} set payload_deleted = true, result = null, failures = null where seq = any ($1::bigint[])), m as (
          update ${message} m set body = null, original_body = null, body_digest = '', trace = null, ordering_key = null,
            correlation_id = null, causation_id = ${senderOf('m')}, source_id = null, metadata = '{"group":"' || nullif(${groupOf('m')}, '') || '"}'
          where m.seq = any ($1::bigint[]) returning m.id)
        ${forgetErrorTexts(names, 'array(select m.id from m)')}`,
        [seqs],
      )
      if (axis === 'inbox')
        await run(`delete from ${jobKey} where id = any ($1::uuid[])`, [rows.map(({ id }) => id)])
      return rows
    },
  }
}

/** True for a selected message `m`, or a remnant. A digest of 32 bytes is not keyed. The retention of schema version 3 also leaves original bodies and results. */
export function isSelected(axis: AxisNames, selection: ErasureSelection, bind: Bind): string {
  const { tenant, orderingKey, correlationId, ids, encryptionKey } = selection
  if (encryptionKey !== undefined)
    return `${equals('m.tenant', tenant, bind)} and ${needsKey(axis, bind(encryptionKey))}`
  return `${equals('m.tenant', tenant, bind)} and case when m.body is null
    then m.body_digest <> '' and (octet_length(m.body_digest) = 32 or strpos(m.trace, '"baggage"') > 0 or m.original_body is not null
      or (select d.result is not null from ${axis.done} d where d.seq = m.seq))
    else ${orderingKey === undefined ? 'true' : hasOrderingKey(bind(orderingKey))}
      and ${ids === undefined ? 'true' : hasOwnId(bind(plainArray(ids), 'text[]'))}
      and ${correlationId === undefined ? 'true' : hasCorrelation(correlationId, bind)} end`
}

function hasOwnId(ids: string): string {
  return `(m.id::text = any (${ids}) or m.source_id = any (${ids}))`
}

/** The report of a failure or a job has the key of the copied message in its first line. */
function hasOrderingKey(key: string): string {
  const isReport = [failurePrefix, sagaPrefix].map(
    (prefix) => `starts_with(m.contract_name, ${literal(prefix)})`,
  )
  return `(m.ordering_key = ${key} or (${isReport.join(' or ')})
    and position(convert_to('"orderingKey": ' || to_json(${key})::text, 'UTF8') in m.body) between 1 and position(decode('0a', 'hex') in m.body))`
}

function hasCorrelation(id: string, bind: Bind): string {
  return `case when ${hasAnyId('m', 'correlationId')} then ${hasId('m', 'correlationId', id, bind)}
    when ${hasAnyId('m', 'sourceId')} then ${hasId('m', 'sourceId', id, bind)} else m.id::text = ${bind(id)} end`
}
