import type { AnyMessageHandler, Clock } from '@litebus/core'

/** One call of `runOnce`. Each call has its own processor. */
export interface ShortRun {
  /** The monotonic time at which the handlers of this run are aborted. */
  readonly abortsAt: number
  /** Milliseconds from the start of the run to `abortsAt`. */
  readonly lengthMs: number
  /** How many of those milliseconds this run has spent waiting for the previous run to end. */
  readonly waitedMs: number
}

/**
 * Returns whether the time limit of a contract's handler fits into a run, but no longer into this one. A limit is often far
 * above the real duration, so any handler may start in the first half of a run: other work could otherwise always displace it.
 */
export function createLateCheck(
  { abortsAt, lengthMs, waitedMs }: ShortRun,
  handlers: readonly Pick<AnyMessageHandler, 'contract' | 'timeoutMs'>[],
  { clock, executionBudgetMs = Infinity }: { readonly clock: Clock; readonly executionBudgetMs?: number },
): (contractName: string) => boolean {
  const needsMs = new Map<string, number>()
  for (const { contract, timeoutMs = executionBudgetMs } of handlers)
    if (timeoutMs <= lengthMs)
      needsMs.set(contract.name, Math.max(timeoutMs, needsMs.get(contract.name) ?? 0))
  let openUntil: number | undefined
  return (contractName) => {
    const now = clock.monotonic()
    openUntil ??= (now - waitedMs + abortsAt) / 2
    return now > Math.max(openUntil, abortsAt - (needsMs.get(contractName) ?? -Infinity))
  }
}
