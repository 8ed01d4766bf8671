import type { OutputEntry, OutputPage, OutputStore } from '../../ports/features/output-store.ts'

/** Cuts a page of `OutputStore.read` from the entries after its cursor. It needs at most `maxEntries` of them. */
export function outputPageOf<TEntry extends OutputEntry>(
  candidates: readonly TEntry[],
  { maxEntries, maxBytes }: Parameters<OutputStore['read']>[1],
): OutputPage & { readonly entries: readonly TEntry[] } {
  const entries: TEntry[] = []
  let bytes = 0
  for (const entry of candidates) {
    bytes += entry.size
    if (entries.push(entry) >= maxEntries || bytes >= maxBytes) return { entries, hasMore: true }
  }
  return { entries, hasMore: false }
}
