/* Searches messages by an id or a key. Each field is read from its own index, which yields the newest messages first. */
import type { Listed, ListRange, MessageSummary, OperationsStore } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import type { NamedColumn } from '../admin/access-paths.ts'
import { bareSummaryOf, operatorsReader, readFound, withOutcome } from '../admin/seen-messages.ts'
import { hasJson } from '../database/selection-sql.ts'
import { keyNamesOfAllTenants } from '../append/slots.ts'
import type { Context } from '../database/context.ts'
import { jobsWithKey } from '../jobs/job-key-store.ts'
import { allOf, binary, isAmong, literal, nameOf, unionOf } from '../sql/literals.ts'
import { integerOrNull } from '../sql/rows.ts'

type Search = Parameters<OperationsStore['find']>[1]

const columnOf: Readonly<Record<Exclude<Search['by'][number], 'id'>, NamedColumn>> = {
  sourceId: 'source',
  orderingKey: 'ordering_key',
  correlationId: 'correlation',
  causationId: 'causation',
}

/** See `OperationsStore.find`. A position is the time at which a message was stored, and its sequence. */
export async function find(
  context: Context,
  { text, by, idempotencyKeys = [], keyName }: Search,
  { limit, after }: ListRange,
): Promise<Listed<MessageSummary>[]> {
  const { queue, message, key } = context.t
  const read = operatorsReader(context)
  const [time, seq] = (after ?? []).map((part) => literal(Number(part)))
  const rest = time && `created_at <= ${time} AND (created_at < ${time} OR seq < ${seq ?? '0'})`
  const newest = `ORDER BY created_at DESC, seq DESC LIMIT ${literal(limit)}`
  const pageOf = (tables: string, ...conditions: (string | false)[]): string =>
    `SELECT created_at, seq FROM ${tables} STRAIGHT_JOIN ${queue} FORCE INDEX (id) USING (id) WHERE ${allOf([...conditions, rest])} ${newest}`
  const pages = idempotencyKeys.map((one) => {
    const [first, last] = keyNamesOfAllTenants(one)
    return pageOf(
      `${key} FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${message} USING (id)`,
      `name BETWEEN ${binary(first)} AND ${binary(last)}`,
      hasJson('metadata', `"idempotencyKey":${JSON.stringify(one)}`),
    )
  })
  if (keyName !== undefined && context.axis === 'inbox') {
    const { from, where } = jobsWithKey(context.t, keyName)
    pages.push(`SELECT created_at, seq FROM ${from} WHERE ${allOf([where, rest])} ${newest}`)
  }
  for (const field of by) {
    if (field === 'id') {
      pages.push(pageOf(message, isAmong('id', [text].filter(isUuid), binary)))
      continue
    }
    const table = `${message} FORCE INDEX (${columnOf[field]})`
    const matches = `${columnOf[field]} = ${binary(nameOf(text))}`
    // The index does not have the sequences. So this finds the time at which the page ends, and only later rows are sorted.
    const [last] =
      await read(`SELECT created_at FROM ${table} WHERE ${allOf([matches, time && `created_at < ${time}`])}
      ORDER BY created_at DESC LIMIT 1 OFFSET ${literal(limit)}`)
    const since = integerOrNull(last?.created_at)
    pages.push(pageOf(table, matches, since !== null && `created_at >= ${literal(since)}`))
  }
  if (pages.length === 0) return []
  const found = await readFound(
    context,
    `SELECT DISTINCT created_at, seq FROM (${unionOf(pages)}) found ${newest}`,
  )
  return found.map((seen) => ({
    item: withOutcome(bareSummaryOf(context, seen), seen),
    position: [String(seen.storedAt), String(seen.row.seq)],
  }))
}
