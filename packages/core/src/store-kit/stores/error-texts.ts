import type { ErrorCount } from '../../ports/operations/dead-letter-query.ts'

/** Matches a status code with its keyword. JavaScript and PostgreSQL read this pattern alike. */
export const statusCodePattern: string = String.raw`(?:status|code|http|answered|returned):? \d{3}(?![\w-])`

const statusOrWord = new RegExp(String.raw`(${statusCodePattern})|[\w-]+`, 'gi')

/** Replaces each word that has a digit with `*`, so that errors with one cause compare equal. "answered 503" stays. */
export function normalizeError(text: string): string {
  return text.replaceAll(statusOrWord, (word, status?: string) =>
    status === undefined && /\d/u.test(word) ? '*' : word,
  )
}

/** Stands for a hidden or encrypted error text. A word of it must not select every failure. */
const placeholder = /^\[(?:needs the permission for payloads|encrypted with key \S+)\]$/u

/** Whether a failure has `part` as its code, or its text or the normalized form of that contains `part`. */
export function failureMatches(
  failure: { readonly code: string; readonly text?: string | undefined } | undefined,
  part: string,
): boolean {
  const { code, text = '' } = failure ?? {}
  if (part === code) return true
  if (placeholder.test(text)) return part === text || part === normalizeError(text)
  // An empty text, as from an unset shell variable, must not select everything.
  return part !== '' && (text.includes(part) || normalizeError(text).includes(part))
}

/** Counts texts by their normalized form, the most frequent first. It continues the counts of `earlier` texts. */
export function countErrors(
  texts: readonly string[],
  earlier: readonly ErrorCount[] = [],
): readonly ErrorCount[] {
  const counts = new Map(earlier.map((one) => [one.text, { ...one }]))
  for (const sample of texts) {
    const text = normalizeError(sample)
    const entry = counts.get(text) ?? { text, sample, count: 0 }
    entry.count += 1
    counts.set(text, entry)
  }
  return [...counts.values()].sort((one, other) => other.count - one.count)
}
