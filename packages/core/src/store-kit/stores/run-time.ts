import type { Lease } from '../../ports/lease.ts'

/** A store can keep this many milliseconds in 32 bits. */
const longestMs = 2 ** 31 - 1

/** Marks the start or end of a run. A store and its processor may have different clocks, and a lease may be frozen. */
export function markRun(lease: Lease, event: 'startedAt' | 'endedAt'): void {
  Reflect.set(lease, event, performance.now())
  // The messages of a failed batch run again under the same leases.
  if (event === 'startedAt' && lease.endedAt !== undefined) Reflect.deleteProperty(lease, 'endedAt')
}

/** Whole milliseconds that the handler has run; undefined if its processor has not marked the start. */
export function runTimeOf({ startedAt, endedAt = performance.now() }: Partial<Lease>): number | undefined {
  return startedAt === undefined
    ? undefined
    : Math.min(Math.max(0, Math.round(endedAt - startedAt)), longestMs)
}
