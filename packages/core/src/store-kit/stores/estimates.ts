import type { SharedChores } from '../../ports/shared-chores.ts'

/** A store counts up to this many unfinished messages exactly. It may estimate a longer backlog. */
export const exactlyCounted = 10_000

/** A count as text. An estimate keeps two digits, as in "about 120000". */
export function describeCount(
  count: number,
  isEstimate = false,
  format: (count: number) => string = String,
): string {
  return isEstimate && count > 0 ? `about ${format(Number(count.toPrecision(2)))}` : format(count)
}

/** How long all instances share the counts that one of them has read. */
const sharedMs = 10_000

/** Lets one instance count the messages of a store for all. Undefined until the first result is stored. */
export async function shareCounts<Counts>(
  chores: SharedChores,
  includeBlocked: boolean,
  count: () => Promise<Counts>,
): Promise<Counts | undefined> {
  // As a new holder, the instance that has counted gets the stored result too.
  const claim = { name: `counts ${String(includeBlocked)}`, holder: crypto.randomUUID(), holdMs: sharedMs }
  return (await chores.run(claim, count))?.value
}
