/* The steps of `processPending`, which runs without the loop. */
import { sumOfPasses, type PassSummary } from './held-work.ts'
import type { LeasedPass } from './lease/leaser.ts'
import type { LeaseExcept, UnhandledPass } from './lease/unhandled-pass.ts'

/** Limit on the lease calls of each step. */
const mostSearchCalls = 1000

/** Repeats the lease call while the store is still searching for due rows, since callers read an empty pass as an empty store. */
export async function leaseUntilFound(
  lease: () => Promise<LeasedPass>,
  mayLeaseAgain: () => boolean,
): Promise<LeasedPass> {
  for (let calls = 1; ; calls += 1) {
    const leased = await lease()
    const { more, envelopes, parked } = leased.batch
    const isSearching = more && envelopes.length === 0 && parked === 0
    if (!isSearching || calls === mostSearchCalls || !mayLeaseAgain()) return leased
  }
}

/** Adds unhandled messages to a pass, up to the first batch in which not all have to wait. */
export async function addUnhandled(
  ordinary: PassSummary,
  unhandled: UnhandledPass | undefined,
  lease: LeaseExcept,
): Promise<PassSummary> {
  let sum = ordinary
  for (let calls = 0; unhandled !== undefined && calls < mostSearchCalls; calls += 1) {
    const { pass, batch } = await unhandled.next(lease)
    const summary = await pass.finished
    sum = sumOfPasses(sum, summary)
    if (summary.released < summary.leased || (summary.leased === 0 && !batch.more)) break
  }
  return sum
}
