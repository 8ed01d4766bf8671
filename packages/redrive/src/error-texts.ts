/** Masks ids and numbers, so that errors with one cause compare equal. Status codes such as "answered 503" stay. */
export function normalizeError(text: string): string {
  return text.replaceAll(
    /\b((?:status|code|http|answered|returned):? \d{3})\b|[\w-]+/giu,
    (word, status?: string) => (status === undefined && /\d/u.test(word) ? '*' : word),
  )
}

/** Counts texts by their normalized form, the most frequent first. `sample` is the first original of each. */
export function countErrors(
  texts: readonly string[],
): readonly { readonly text: string; readonly sample: string; readonly count: number }[] {
  const counts = new Map<string, { text: string; sample: string; count: number }>()
  for (const sample of texts) {
    const text = normalizeError(sample)
    const entry = counts.get(text) ?? { text, sample, count: 0 }
    entry.count += 1
    counts.set(text, entry)
  }
  return [...counts.values()].sort((one, other) => other.count - one.count)
}
