/* The deprecated options by which processors share their limits. A bus of this release passes them as wiring. */
import type { OptionShape } from '@litebus/core/adapter'
import type { ProcessorWiring } from '@litebus/core/internal'

/** The rules of the deprecated options. */
export const deprecatedShape: OptionShape<Omit<ProcessorWiring, 'keepsWorkflowLifetime'>> = {
  sharedBudget: 'object?',
  sharedConcurrency: 'object?',
  sharedPolling: 'object?',
  timeoutBudgetKey: 'object?',
}

/** Adds options to the wiring. The deprecated ones override it, except for the key by which `runOnce` joins its runs. */
export function withDeprecatedOptions<T>(
  { timeoutBudgetKey, ...wiring }: ProcessorWiring,
  options: T,
): ProcessorWiring & T {
  return { ...wiring, ...options, ...(timeoutBudgetKey && { timeoutBudgetKey }) }
}
