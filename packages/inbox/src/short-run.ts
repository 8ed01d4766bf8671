import type { AnyMessageHandler, Clock } from '@litebus/core'
import type { ProcessorWiring } from '@litebus/processing/internal'

/** One call of `runOnce`. Each call has its own processor. */
export interface ShortRun {
  /** The monotonic time at which this run begins to stop. */
  readonly stopsAt: number
  /** The monotonic time at which the handlers of this run are aborted. */
  readonly abortsAt: number
  /** Milliseconds from the start of the run to `abortsAt`. */
  readonly lengthMs: number
  /** How many of those milliseconds this run has spent waiting for the previous run to end. */
  readonly waitedMs: number
}

/**
 * Creates the rules of a processor for one run.
 *
 * `isTooLateFor` says whether the time limit of a contract's handler fits into a run, but no longer into this one. A limit is often far
 * above the real duration, so any handler may start in the first half of a run: other work could otherwise always displace it.
 *
 * A handler that began in that half `hadItsTime` when the end of the run aborts it. No later run would give it much more.
 */
export function createShortRunRules(
  { stopsAt, abortsAt, lengthMs, waitedMs }: ShortRun,
  handlers: readonly Pick<AnyMessageHandler, 'contract' | 'timeoutMs'>[],
  { clock, executionBudgetMs = Infinity }: { readonly clock: Clock; readonly executionBudgetMs?: number },
): Required<Pick<ProcessorWiring, 'isTooLateFor' | 'hadItsTime'>> {
  const needsMs = new Map<string, number>()
  for (const { contract, timeoutMs = executionBudgetMs } of handlers)
    if (timeoutMs <= lengthMs)
      needsMs.set(contract.name, Math.max(timeoutMs, needsMs.get(contract.name) ?? 0))
  let openUntil: number | undefined
  const firstHalfEnd = (): number => (openUntil ??= (clock.monotonic() - waitedMs + abortsAt) / 2)
  return {
    isTooLateFor: (contractName) =>
      clock.monotonic() > Math.max(firstHalfEnd(), abortsAt - (needsMs.get(contractName) ?? -Infinity)),
    hadItsTime: (startedAt) => startedAt <= firstHalfEnd() && clock.monotonic() >= stopsAt,
  }
}
