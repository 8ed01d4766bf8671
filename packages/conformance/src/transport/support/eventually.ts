/** How long a condition may take. Far beyond what a sound transport needs, so that slow machines do not matter. */
const timeoutMs = 15_000
/** The longer timeout while a count is still growing, as with a slow server on a busy machine. */
const longestTimeoutMs = 100_000
const pollMs = 5

/**
 * Reads a value until it satisfies a condition.
 *
 * @throws Error naming what was expected and the last value read.
 */
export async function eventually<T>(
  what: string,
  read: () => T | Promise<T>,
  { until }: { readonly until: (value: T) => boolean },
): Promise<T> {
  const startedAt = performance.now()
  let deadline = startedAt + timeoutMs
  let highest = 0
  for (;;) {
    const value = await read()
    if (until(value)) return value
    const now = performance.now()
    if (now > deadline)
      throw new Error(
        `expected ${what}: found ${String(value)} at the end of ${String(Math.round(now - startedAt))} ms`,
      )
    if (typeof value === 'number' && value > highest) {
      highest = value
      deadline = Math.min(now + timeoutMs, startedAt + longestTimeoutMs)
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs))
  }
}
