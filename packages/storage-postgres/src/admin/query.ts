import type { MessagePage, MessageRecord } from '@litebus/core'
import type { FailureRecord, MessageState } from '@litebus/core/adapter'
import { failureCategories, type ResolvedMessageQuery, selectionOfFilter } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Row } from '../sql/statement.ts'
import { decodeMessage, decodeMetadataIfAny } from '../sql/stored-message.ts'
import { selectionSql } from './selection-sql.ts'
import { isHeld, stateOfMessage } from '../sql/message-state.ts'
import { milliseconds } from '../sql/time-sql.ts'

/** The last of {@link recordColumns}, which come from the message `m`. */
export const messageColumns: string = `(m.body is null)::text,
  m.id::text, ${milliseconds('m.created_at')}, m.tenant, m.contract_name, m.contract_version::text, m.ordering_key,
  m.idempotency_key, m.metadata, m.trace, null`

/** The columns that {@link recordOf} reads, except the body, which is the last. */
export const recordColumns: string = `m.seq::text,
  ${stateOfMessage},
  coalesce(q.attempts, x.attempts, 0)::text,
  case when q.seq is not null and not ${isHeld}
    then ${milliseconds('coalesce(q.lease_expires_at, q.due_at, m.created_at)')} end,
  ${milliseconds('coalesce(d.ended_at, x.ended_at)')},
  ${milliseconds('coalesce(q.first_failure_at, x.first_failure_at)')},
  coalesce(q.failures, x.failures, case when not d.payload_deleted then d.failures end)::text,
  ${messageColumns}`

/** One page by sequence. */
export async function query(
  database: Database,
  axis: AxisNames,
  { filter, limit, after, skipBodies = false }: ResolvedMessageQuery & { readonly skipBodies?: boolean },
): Promise<MessagePage> {
  const { rows: selected, seq, values, bind } = selectionSql(axis, selectionOfFilter(filter))
  const body = skipBodies ? 'null' : "encode(m.body, 'base64')"
  const rows = await database.read(
    'query messages',
    `select ${recordColumns}, ${body} ${selected} and ${seq} > ${bind(after, 'bigint')} order by ${seq} limit ${String(limit + 1)}`,
    values,
  )
  const page = rows.slice(0, limit)
  const last = page.at(-1)?.[0]
  return {
    records: page.map(recordOf),
    ...(rows.length > limit && last != null ? { next: last } : {}),
  }
}

/** One message by id. */
export async function get(
  database: Database,
  axis: AxisNames,
  id: string,
): Promise<MessageRecord | undefined> {
  const page = await query(database, axis, { filter: { ids: [id] }, limit: 1, after: '0' })
  return page.records[0]
}

/** Decodes a row of {@link recordColumns}. */
export function recordOf(row: Row): MessageRecord {
  const [, state, attempts, dueAt, endedAt, firstFailureAt, failures, stripped] = row
  return {
    message: decodeMessage(row, 8, {
      body: Buffer.from(row[18] ?? '', 'base64'),
      readMetadata: decodeMetadataIfAny,
    }),
    payload: stripped === 'true' ? 'deleted' : 'stored',
    state: state as MessageState,
    attempts: Number(attempts),
    failures: failuresOf(failures),
    ...(dueAt == null ? undefined : { dueAt: new Date(Number(dueAt)) }),
    ...(endedAt == null ? undefined : { endedAt: new Date(Number(endedAt)) }),
    ...(firstFailureAt == null ? undefined : { firstFailureAt: new Date(Number(firstFailureAt)) }),
  }
}

/** Decodes a stored history of failures. */
export function failuresOf(text: string | null | undefined): readonly FailureRecord[] {
  if (text == null) return []
  const records = JSON.parse(text) as readonly {
    n: number
    c: string
    k: string
    t: number
    m?: string
    e?: string
  }[]
  return records.map(({ n, c, k, t, m, e }) => ({
    attempt: n,
    category: categoryOf(c),
    code: k,
    at: new Date(t),
    ...(m === undefined ? undefined : { text: m }),
    ...(e === undefined ? undefined : { errorIdentity: e }),
  }))
}

/** Reads a stored failure category, which a newer version may have written. */
export function categoryOf(stored: string): FailureRecord['category'] {
  return failureCategories.find((category) => category === stored) ?? 'UNKNOWN'
}
