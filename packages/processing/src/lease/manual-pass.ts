import { sumOfPasses, type PassSummary } from '../held-work.ts'
import type { LeasedPass, Leaser } from './leaser.ts'
import type { UnhandledPass } from './unhandled-pass.ts'
import type { RunState } from '../run-state.ts'

interface ManualPassParts {
  readonly leaser: Leaser
  readonly unhandled: UnhandledPass | undefined
  readonly state: RunState
}

/** Limit on the lease calls of each search. */
const mostSearchCalls = 1000

/** Runs the pass of `processPending`, which replaces the loop, and resolves when all its rows are done. */
export async function runManualPass(
  parts: ManualPassParts,
  batchSize: number,
  isFirst: boolean,
): Promise<PassSummary> {
  const { pass, batch } = await leaseUntilFound(parts, batchSize)
  const summary = await pass.finished
  // A suspect is leased only in the pass after the one that found it. Run that pass now, or a one-shot process
  // would never reach the suspect.
  const hasSeenSuspect = isFirst && batch.withheld === true && batch.envelopes.length > 0
  if (!hasSeenSuspect || !parts.state.mayLeaseAgain) return addUnhandled(parts, summary)
  const suspect = await leaseUntilFound(parts, 1)
  return addUnhandled(parts, sumOfPasses(summary, await suspect.pass.finished))
}

/** Repeats the lease call while the store is still searching for due rows, since callers read an empty pass as an empty store. */
async function leaseUntilFound({ leaser, state }: ManualPassParts, limit: number): Promise<LeasedPass> {
  for (let calls = 1; ; calls += 1) {
    const leased = await leaser.leaseUpTo(limit)
    const { more, envelopes, parked } = leased.batch
    const isSearching = more && envelopes.length === 0 && parked === 0
    if (!isSearching || calls === mostSearchCalls || !state.mayLeaseAgain) return leased
  }
}

/** Adds unhandled messages to a pass, up to the first batch in which not all have to wait. */
async function addUnhandled(
  { leaser, unhandled }: ManualPassParts,
  ordinary: PassSummary,
): Promise<PassSummary> {
  let sum = ordinary
  for (let calls = 0; unhandled !== undefined && calls < mostSearchCalls; calls += 1) {
    const { pass, batch } = await unhandled.next(leaser.leaseUnhandled)
    const summary = await pass.finished
    sum = sumOfPasses(sum, summary)
    if (summary.released < summary.leased || (summary.leased === 0 && !batch.more)) break
  }
  return sum
}
