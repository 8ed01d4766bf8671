/*
 * A producer that serializes a message again may change the order of its fields, or its white space. The store compares bytes, so it
 * reports such a repeat as a conflict. Only then are the two bodies compared as JSON, which costs other deliveries nothing.
 */
import { isLiteBusError } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import { sortedJson } from '@litebus/core/internal'
import { cipherOf, type WriterOptions } from '@litebus/processing/internal'
import type { BusPlan } from '../plan/plan.ts'

type Appender<TTransaction> = WriterOptions<TTransaction>['store']

const decoder = new TextDecoder('utf-8', { fatal: true })
const rowsPerRead = 100

/** Makes the inbox of deliveries take a body with the same JSON value as a duplicate. */
export function absorbingReordered<TTransaction>(
  { storage, options: { encryption } }: BusPlan<TTransaction>,
  store: Appender<TTransaction>,
): Appender<TTransaction> {
  const cipher = cipherOf(encryption)
  const valueOf = async (message: NewMessage): Promise<string> =>
    canonicalJson(((await cipher.decryptMessage(message, 'brief')) ?? message).body)

  async function findRepeats(rows: readonly NewMessage[]): Promise<ReadonlySet<NewMessage>> {
    const repeats = new Set<NewMessage>()
    for (let from = 0; from < rows.length; from += rowsPerRead) {
      const some = rows.slice(from, from + rowsPerRead)
      const { records } = await storage.inbox.query({ ids: some.map(({ id }) => id), limit: rowsPerRead })
      for (const { message: stored } of records.filter(({ payload }) => payload !== 'deleted')) {
        const value = await valueOf(stored).catch(() => undefined)
        for (const row of some.filter(({ id }) => id === stored.id))
          if (value !== undefined && value === (await valueOf(row).catch(() => undefined))) repeats.add(row)
      }
    }
    return repeats
  }

  const absorbing = (
    appending: ReturnType<typeof store.append>,
    given: readonly NewMessage[] | Promise<readonly NewMessage[]>,
    options: Parameters<typeof store.append>[1],
  ): ReturnType<typeof store.append> =>
    appending.catch(async (error: unknown) => {
      if (!isLiteBusError(error, 'IDEMPOTENCY_CONFLICT')) throw error
      const rows = await given
      const repeats = await findRepeats(rows)
      if (repeats.size === 0) throw error
      return store.append(
        rows.map((row) => (repeats.has(row) ? { ...row, idNamesSend: true } : row)),
        options,
      )
    })
  return {
    axis: store.axis,
    ownsTransaction: (transaction) => store.ownsTransaction(transaction),
    append: (rows, options) => absorbing(store.append(rows, options), rows, options),
    appendWhenReady: (rows, options) => absorbing(store.appendWhenReady(rows, options), rows, options),
  }
}

/** Numbers keep their digits, since two ids above 2⁵³ can round to one number. It throws for a body that is no JSON. */
function canonicalJson(body: Uint8Array): string {
  const marked = (_: string, value: unknown, context?: { readonly source?: string }): unknown => {
    if (typeof value === 'number') return `number ${context?.source ?? ''}`
    return typeof value === 'string' ? `text ${value}` : value
  }
  return sortedJson(JSON.stringify(JSON.parse(decoder.decode(body), marked)))
}
