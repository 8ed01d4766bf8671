import type { ActionPlan } from './plan-types.ts'

/** Names the ids of a request that are not among those of its plan. */
export function unmatchedOf(
  given: readonly string[] | undefined,
  planned: Iterable<string>,
): Pick<ActionPlan, 'unmatchedIds'> {
  const unmatched = new Set(given)
  for (const id of planned) unmatched.delete(id)
  return unmatched.size === 0 ? {} : { unmatchedIds: [...unmatched] }
}

/** The ids that have a match, for a store that only counts matches. A list is halved until all or none of a part match. */
export async function matchingIds(
  ids: readonly string[],
  countAmong: (ids: readonly string[]) => Promise<number>,
): Promise<readonly string[]> {
  const count = ids.length === 0 ? 0 : await countAmong(ids)
  if (count === 0) return []
  if (count >= ids.length) return ids
  const half = Math.ceil(ids.length / 2)
  return [
    ...(await matchingIds(ids.slice(0, half), countAmong)),
    ...(await matchingIds(ids.slice(half), countAmong)),
  ]
}
