/* Searches and counts dead letters. Their error texts are compared in TypeScript, by the rules of core. */
import {
  errorContains,
  normalizeError,
  selectionOfSearch,
  type DeadLetterCause,
  type DeadLetterCount,
  type DeadLetterReader,
  type DeadLetterSearch,
  type ErrorCount,
} from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { scanMessages, type SeenMessage } from './seen-messages.ts'

/** The dead letters of one cause that were read so far. */
interface Tally extends Omit<DeadLetterCount, 'errors'> {
  readonly errors: Map<string, ErrorCount>
}

export function createDeadLetterReader(context: Context): DeadLetterReader {
  async function* select(search: DeadLetterSearch): AsyncGenerator<SeenMessage> {
    const causes = search.causes && new Set(search.causes.map(keyOf))
    for await (const page of scanMessages(context, { selection: selectionOfSearch(search) }))
      for (const seen of page) {
        const { text = '' } = seen.record.failures.at(-1) ?? {}
        const hasError = search.errors?.some((part) => errorContains(text, part)) ?? true
        if (hasError && (causes?.has(keyOf(causeOf(seen))) ?? true)) yield seen
      }
  }
  return {
    async count(search, { maxErrors }) {
      const tallies = new Map<string, Tally>()
      for await (const seen of select(search)) {
        const key = keyOf(causeOf(seen))
        tallies.set(key, added(tallies.get(key), seen))
      }
      return [...tallies.values()].map(({ errors, ...tally }) => ({
        ...tally,
        errors: [...errors.values()].sort((a, b) => b.count - a.count).slice(0, maxErrors),
      }))
    },
    async *read(search, { limit, history }) {
      let count = 0
      for await (const { row, record } of select(search)) {
        if (++count > limit) return
        const failures = history ? record.failures : record.failures.slice(-1)
        yield { ...record, message: { ...record.message, body: new Uint8Array() }, failures, bytes: row.size }
      }
    },
  }
}

function causeOf({ row: { contractName, group }, record }: SeenMessage): DeadLetterCause {
  const { category = 'UNKNOWN', code = 'UNKNOWN' } = record.failures.at(-1) ?? {}
  return { contractName, group, category, code }
}

function keyOf({ contractName, group, category, code }: DeadLetterCause): string {
  return JSON.stringify([contractName, group, category, code])
}

function added(tally: Tally | undefined, seen: SeenMessage): Tally {
  const { attempts, endedAt = new Date(0), failures } = seen.record
  const {
    count = 0,
    oldest = endedAt,
    newest = endedAt,
    errors = new Map<string, ErrorCount>(),
  } = tally ?? {}
  const sample = failures.at(-1)?.text
  if (sample !== undefined) {
    const text = normalizeError(sample)
    const alike = errors.get(text) ?? { text, sample, count: 0 }
    errors.set(text, { ...alike, count: alike.count + 1 })
  }
  return {
    ...causeOf(seen),
    count: count + 1,
    attempts: Math.max(attempts, tally?.attempts ?? 0),
    oldest: endedAt < oldest ? endedAt : oldest,
    newest: endedAt > newest ? endedAt : newest,
    errors,
  }
}
