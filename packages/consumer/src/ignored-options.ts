import type { AnyMessageHandler } from '@litebus/core'

/** For each option of a handler that only an inbox applies, the consumer's option that replaces it. */
const replacements = {
  maxAttempts: 'retry.maxAttempts',
  backoff: 'retry.backoff',
  timeoutMs: 'executionBudgetMs',
} as const

/** Returns a fault for each option of a handler that a consumer would ignore. Other checks report malformed handlers. */
export function ignoredOptionFaults({
  handlers,
}: {
  readonly handlers: readonly (Partial<AnyMessageHandler> | null | undefined)[]
}): readonly string[] {
  return handlers.flatMap((handler) =>
    (Object.keys(replacements) as (keyof typeof replacements)[])
      .filter((option) => handler?.[option] !== undefined)
      .map(
        (option) =>
          `expected no ${option} on the handler of ${String(handler?.contract?.name)}, since a consumer has one for all its handlers, found one: remove it, and set ${replacements[option]} on the consumer`,
      ),
  )
}
