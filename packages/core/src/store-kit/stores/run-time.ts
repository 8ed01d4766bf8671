import type { Lease } from '../../ports/lease.ts'

/** The longest run time that is recorded, so that a store can keep it in a 32-bit integer. */
const longestMs = 2 ** 31 - 1

/**
 * Records on a lease when its handler has started or ended. This uses `performance.now()`, because a store and its
 * processor may have different clocks. It uses `Reflect.set`, which does not throw if the lease is frozen.
 */
export function markRun(lease: Lease, event: 'startedAt' | 'endedAt'): void {
  Reflect.set(lease, event, performance.now())
  // At a new start, clear the old end time. A lease can be started twice, because after a batch has failed, its
  // messages are handled again under the same leases.
  if (event === 'startedAt' && lease.endedAt !== undefined) Reflect.deleteProperty(lease, 'endedAt')
}

/** Whole milliseconds that the handler has run; undefined if its processor has not marked the start. */
export function runTimeOf({ startedAt, endedAt = performance.now() }: Partial<Lease>): number | undefined {
  return startedAt === undefined
    ? undefined
    : Math.min(Math.max(0, Math.round(endedAt - startedAt)), longestMs)
}
