import type { Clock } from '@litebus/core'
import type { SharedChores } from '@litebus/core/adapter'

/**
 * Returns the milliseconds since it was first called with a name, which defaults to the id. A later processor continues
 * the wait only if it starts with the same message: otherwise the cause may have ended in between.
 */
export type WaitedMs = (messageId: string, name?: string) => Promise<number>

const maxRemembered = 10_000
/** How long the store keeps the start of a wait. It outlasts the interval of a weekly run. */
const holdMs = 8 * 86_400_000

/** Measures the waits of a handler group. With `chores`, their starts are stored, so that later processors continue them. */
export function createWaits(
  clock: Clock,
  group: string | undefined,
  chores: SharedChores | undefined,
): WaitedMs {
  const starts = new Map<string, Promise<number>>()
  const readStart = async (messageId: string, name: string): Promise<number> => {
    const now = clock.monotonic()
    // Only the first claim succeeds, and all others learn its age. After a failure, the wait starts again.
    const claim = {
      name: JSON.stringify(['wait', group, messageId, name]),
      holder: crypto.randomUUID(),
      holdMs,
    }
    const first = await chores?.run(claim, () => Promise.resolve(true)).catch(() => undefined)
    return now - (first?.ageMs ?? 0)
  }
  return async (messageId, name = messageId) => {
    const start = starts.get(name) ?? readStart(messageId, name)
    const [oldest = ''] = starts.set(name, start).keys()
    if (starts.size > maxRemembered) starts.delete(oldest)
    const startedAt = await start
    return clock.monotonic() - startedAt
  }
}
