import type { DeadLetterCount, DeadLetterReader, ErrorCount, Mutable } from '@litebus/core/adapter'
import {
  defaultGroup,
  envelopePrefix,
  failureMatches,
  isEncrypted,
  normalizeError,
} from '@litebus/core/internal'

const all = Number.MAX_SAFE_INTEGER
/** Distinct errors that are counted for one cause. */
const maxTexts = 1000

/** A store cannot group or search encrypted error texts. If it has any among the matches, that is done here. */
export function searchingDecrypted(
  reader: DeadLetterReader,
  decrypt: (text: string) => Promise<string>,
): DeadLetterReader {
  const hasEncrypted = async (search: Parameters<DeadLetterReader['read']>[0]): Promise<boolean> => {
    const found = await reader.count({ ...search, errors: [envelopePrefix] }, { maxErrors: 0 })
    return found.length > 0
  }
  const read: DeadLetterReader['read'] = async function* (search, { limit, history }) {
    const errors = search.errors !== undefined && (await hasEncrypted(search)) ? search.errors : undefined
    const records = errors
      ? reader.read({ ...search, errors: undefined }, { limit: all, history })
      : reader.read(search, { limit, history })
    let left = limit
    for await (const record of records) {
      const failures = []
      for (const one of record.failures)
        failures.push(
          one.text !== undefined && isEncrypted(one.text) ? { ...one, text: await decrypt(one.text) } : one,
        )
      const last = failures.at(-1)
      if (errors?.some((part) => failureMatches(last, part)) === false) continue
      yield { ...record, failures }
      if ((left -= 1) <= 0) return
    }
  }
  return {
    read,
    async count(search, options) {
      if (search.errors === undefined) {
        const counts = await reader.count(search, options)
        if (!counts.some(({ errors }) => errors.some(({ sample }) => isEncrypted(sample)))) return counts
      } else if (!(await hasEncrypted(search))) return reader.count(search, options)
      return countByCause(read(search, { limit: all, history: false }), options.maxErrors)
    },
  }
}

async function countByCause(
  records: ReturnType<DeadLetterReader['read']>,
  maxErrors: number,
): Promise<DeadLetterCount[]> {
  type Sum = Mutable<Omit<DeadLetterCount, 'errors'>> & { readonly texts: Map<string, ErrorCount> }
  const sums = new Map<string, Sum>()
  for await (const { message, failures, attempts, endedAt = message.createdAt } of records) {
    const { category = 'UNKNOWN', code = 'UNKNOWN', text: sample } = failures.at(-1) ?? {}
    const cause = { contractName: message.contractName, group: message.group ?? defaultGroup, category, code }
    const first = { ...cause, count: 0, attempts, oldest: endedAt, newest: endedAt }
    const sum = sums.getOrInsertComputed(JSON.stringify(cause), () => ({ ...first, texts: new Map() }))
    sum.count += 1
    sum.attempts = Math.max(sum.attempts, attempts)
    if (endedAt < sum.oldest) sum.oldest = endedAt
    if (endedAt > sum.newest) sum.newest = endedAt
    if (sample === undefined) continue
    const text = normalizeError(sample)
    const error = sum.texts.get(text) ?? { text, sample, count: 0 }
    if (error.count > 0 || sum.texts.size < maxTexts)
      sum.texts.set(text, { ...error, count: error.count + 1 })
  }
  return [...sums.values()].map(({ texts, ...sum }) => ({
    ...sum,
    errors: [...texts.values()].sort((a, b) => b.count - a.count).slice(0, maxErrors),
  }))
}
