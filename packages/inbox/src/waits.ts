import type { Clock, MessageStore } from '@litebus/core'

/**
 * Returns the milliseconds since it was first called with a name, which defaults to the id. A later processor continues
 * the wait only while the message of that first call is still waiting.
 */
export type WaitedMs = (messageId: string, name?: string) => Promise<number>

const maxRemembered = 10_000
/** How long the store keeps the start of a wait. It outlasts the interval of a weekly run. */
const holdMs = 8 * 86_400_000

/** Measures the waits of a handler group. With a `store`, their starts are stored, so that later processors continue them. */
export function createWaits(
  clock: Clock,
  group: string | undefined,
  store: Pick<MessageStore, 'chores' | 'query'> | undefined,
): WaitedMs {
  const starts = new Map<string, Promise<number>>()
  const storedMs = async (messageId: string, name: string): Promise<number> => {
    const claim = (holder: string) =>
      store?.chores.run({ name: JSON.stringify(['wait', group, name]), holder, holdMs }, () =>
        Promise.resolve({ holder, messageId }),
      )
    // Only the first claim succeeds, and all others learn its age.
    const first = await claim(crypto.randomUUID())
    if (store === undefined || first?.isOwn !== false) return 0
    const { records } = await store.query(
      { ids: [first.value.messageId], states: ['awaiting', 'leased', 'retryScheduled'] },
      { skipBodies: true },
    )
    if (records.length > 0) return first.ageMs
    // That wait has ended. A claim in the name of its holder starts a new one.
    await claim(first.value.holder)
    return 0
  }
  /** After a failure, the wait starts again. */
  const readStart = async (messageId: string, name: string): Promise<number> =>
    clock.monotonic() - (await storedMs(messageId, name).catch(() => 0))
  return async (messageId, name = messageId) => {
    const start = starts.get(name) ?? readStart(messageId, name)
    const [oldest = ''] = starts.set(name, start).keys()
    if (starts.size > maxRemembered) starts.delete(oldest)
    const startedAt = await start
    return clock.monotonic() - startedAt
  }
}
