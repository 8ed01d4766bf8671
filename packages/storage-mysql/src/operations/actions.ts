/* The audit of what operators have changed. A batch is a row of the table `action`, with its messages in `subject`. */
import type {
  ActionRecord,
  Effects,
  ErasureSelection,
  Listed,
  TracedErasure,
  WorkAudit,
} from '@litebus/core/adapter'
import { controlRetentionMs, effectsOfBatches } from '@litebus/core/internal'
import { operatorsReader } from '../admin/seen-messages.ts'
import type { Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import {
  allOf,
  beyond,
  binary,
  deleteFrom,
  inChunks,
  isAmong,
  jsonLiteral,
  literal,
  micros,
  nameOf,
  now,
} from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { dateOf, integer, nameOrNull, parsed, text, uuid, type Read, type Row } from '../sql/rows.ts'

/** The most messages that the record of a whole action names. */
const listedIds = 1000

function erasureNameOf({ tenant, orderingKey, correlationId, ids, encryptionKey }: ErasureSelection): string {
  return nameOf(JSON.stringify([tenant, orderingKey, correlationId, ids?.toSorted(), encryptionKey]))
}

/** Adds a batch to the audit, in the transaction that makes its change. For an erasure, it records the trail too. */
export function audit(
  { defer }: OwnTransaction,
  t: Tables,
  { actionId, messageIds, ...record }: Omit<ActionRecord, 'at'>,
  erasure?: TracedErasure,
): void {
  const names = [actionId && nameOf(actionId), erasure && erasureNameOf(erasure)].map(binary)
  defer(
    `INSERT INTO ${t.action} VALUES (NULL, ${names.join()}, ${now}, ${literal(messageIds.length)}, ${jsonLiteral(record)})`,
  )
  const subjects = [
    ...messageIds.map((id, index) => [index, id] as const),
    ...[...(erasure?.trail ?? [])].map((id, index) => [-1 - index, id] as const),
  ]
  for (const some of inChunks(subjects)) {
    const values = some.map(([position, id]) => `(LAST_INSERT_ID(), ${literal(position)}, ${binary(id)})`)
    defer(`INSERT INTO ${t.subject} VALUES ${values.join()}`)
  }
}

/** The ids that the erasures of a selection have recorded. */
export async function erasedBy(context: Context, selection: ErasureSelection): Promise<string[]> {
  const { action, subject } = context.t
  const rows = await operatorsReader(context)(
    `SELECT DISTINCT id FROM ${action} JOIN ${subject} USING (n) WHERE erasure = ${binary(erasureNameOf(selection))}`,
  )
  return rows.map(({ id }) => uuid(id))
}

/** Deletes some of the batches that have expired. Returns whether more are left. */
export async function pruneActions(context: Context): Promise<boolean> {
  const { t, maintenance } = context
  const limit = 20
  const old = await operatorsReader(context)(
    `SELECT n FROM ${t.action} WHERE at < ${now} - ${literal(micros(controlRetentionMs))} LIMIT ${literal(limit)}`,
  )
  const batches = old.map(({ n }) => literal(integer(n)))
  for (const table of old.length === 0 ? [] : [t.subject, t.action])
    await maintenance.write('delete old actions', deleteFrom(table, 'n', batches))
  return old.length === limit
}

/** What the batches that meet a condition have done together. */
export async function readEffects(read: Read, t: Tables, condition: string): Promise<Effects | undefined> {
  const rows = await read(`SELECT count, doc FROM ${t.action} WHERE ${condition}`)
  return effectsOfBatches(
    rows.map(({ count, doc }) => ({ ...(parsed(doc) as ActionRecord), count: integer(count) })),
  )
}

export function createActionLists(context: Context): WorkAudit {
  const { action, subject } = context.t
  const read = operatorsReader(context)
  const batches = (conditions: readonly (string | undefined)[], limit: number): Promise<readonly Row[]> =>
    read(`SELECT * FROM ${action} a WHERE ${allOf(conditions)} ORDER BY n DESC LIMIT ${literal(limit)}`)
  const listedOf = (
    row: Row,
    subjects: readonly Row[],
    whole?: Pick<ActionRecord, 'count' | 'effects'>,
  ): Listed<ActionRecord> => ({
    item: {
      ...(parsed(row.doc) as ActionRecord),
      at: dateOf(integer(row.at)),
      messageIds: subjects.map(({ id }) => uuid(id)),
      ...whole,
    },
    position: [text(row.n)],
  })
  const isOf = (actionId: string): string => `action_id = ${binary(nameOf(actionId))}`
  return {
    effectsOf: (actionId) => readEffects(read, context.t, isOf(actionId)),
    changedBy: async (actionId) =>
      (
        await read(
          `SELECT id FROM ${action} JOIN ${subject} USING (n) WHERE ${isOf(actionId)} AND position >= 0`,
        )
      ).map(({ id }) => uuid(id)),
    async actions(id, { limit, after }) {
      const isOfMessage = id && `n IN (SELECT n FROM ${subject} WHERE id = ${binary(id)} AND position >= 0)`
      const rows = await batches([isOfMessage, beyond('n', '<', after)], limit)
      const subjects = Map.groupBy(
        await read(`SELECT n, id FROM ${subject}
          WHERE ${isAmong('n', rows, ({ n }) => literal(integer(n)))} AND position >= 0 ORDER BY n, position`),
        ({ n }) => text(n),
      )
      return rows.map((row) => listedOf(row, subjects.get(text(row.n)) ?? []))
    },
    async wholeActions({ limit, after }) {
      const isFirst = `NOT EXISTS (SELECT 1 FROM ${action} o WHERE o.action_id = a.action_id AND o.n < a.n)`
      const listed: Listed<ActionRecord>[] = []
      for (const row of await batches([isFirst, beyond('n', '<', after)], limit)) {
        const actionId = nameOrNull(row.action_id)
        const isOwn = actionId === null ? `n = ${literal(integer(row.n))}` : `action_id = ${binary(actionId)}`
        const [sum] = await read(`SELECT SUM(count) AS count FROM ${action} WHERE ${isOwn}`)
        const subjects = await read(`SELECT id FROM ${action} JOIN ${subject} USING (n)
          WHERE ${isOwn} AND position >= 0 ORDER BY n, position LIMIT ${literal(listedIds)}`)
        const effects = (await readEffects(read, context.t, isOwn)) ?? {}
        listed.push(listedOf(row, subjects, { count: integer(sum?.count), effects }))
      }
      return listed
    },
  }
}
