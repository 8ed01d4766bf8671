/* Searches and counts dead letters. Their error texts are compared in TypeScript, by the rules of core. */
import type {
  DeadLetterCause,
  DeadLetterCount,
  DeadLetterReader,
  DeadLetterSearch,
} from '@litebus/core/adapter'
import { countErrors, failureMatches, selectionOfSearch } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { scanMessages, type SeenMessage } from './seen-messages.ts'

export function createDeadLetterReader(context: Context): DeadLetterReader {
  async function* select(search: DeadLetterSearch): AsyncGenerator<readonly SeenMessage[]> {
    const causes = search.causes && new Set(search.causes.map(keyOf))
    for await (const page of scanMessages(context, { selection: selectionOfSearch(search) }))
      yield page.filter((seen) => {
        const failure = seen.record.failures.at(-1)
        const hasError = search.errors?.some((part) => failureMatches(failure, part)) ?? true
        return hasError && (causes?.has(keyOf(causeOf(seen))) ?? true)
      })
  }
  return {
    async count(search, { maxErrors }) {
      const counts = new Map<string, DeadLetterCount>()
      for await (const page of select(search))
        for (const [key, letters] of Map.groupBy(page, (seen) => keyOf(causeOf(seen))))
          if (letters[0] !== undefined) counts.set(key, added(counts.get(key), causeOf(letters[0]), letters))
      return [...counts.values()].map((count) => ({ ...count, errors: count.errors.slice(0, maxErrors) }))
    },
    async *read(search, { limit, history }) {
      let count = 0
      for await (const page of select(search))
        for (const { row, record } of page) {
          if (++count > limit) return
          const failures = history ? record.failures : record.failures.slice(-1)
          yield {
            ...record,
            message: { ...record.message, body: new Uint8Array() },
            failures,
            bytes: row.size,
          }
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

/** Adds dead letters of one cause to its count. */
function added(
  earlier: DeadLetterCount | undefined,
  cause: DeadLetterCause,
  letters: readonly SeenMessage[],
): DeadLetterCount {
  const records = letters.map(({ record }) => record)
  const times = [...records.map(({ endedAt }) => endedAt), earlier?.oldest, earlier?.newest].flatMap(
    (time) => time?.getTime() ?? [],
  )
  return {
    ...cause,
    count: (earlier?.count ?? 0) + records.length,
    attempts: Math.max(earlier?.attempts ?? 0, ...records.map(({ attempts }) => attempts)),
    oldest: new Date(Math.min(...times)),
    newest: new Date(Math.max(...times)),
    errors: countErrors(
      records.flatMap(({ failures }) => failures.at(-1)?.text ?? []),
      earlier?.errors,
    ),
  }
}
