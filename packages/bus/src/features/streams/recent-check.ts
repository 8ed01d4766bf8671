import type { Clock } from '@litebus/core'

/** A stream is published to for this long after the end of its last check. */
const validMs = 1000
/** A busy stream is checked again in the background after this time, so that its events do not wait. */
const refreshMs = 700

/** Returns a function that resolves once some streams have a recent check. A failed check counts: the publish meets the same outage. */
export function createRecentCheck(
  clock: Clock,
  check: (streams: readonly string[]) => Promise<void>,
): (streams: readonly string[]) => Promise<unknown> {
  const checkedAt = new Map<string, number>()
  const running = new Map<string, Promise<void>>()
  const ageOf = (stream: string): number => clock.monotonic() - (checkedAt.get(stream) ?? -Infinity)
  const run = async (streams: readonly string[]): Promise<void> => {
    await check(streams).catch(() => undefined)
    for (const stream of streams) {
      checkedAt.set(stream, clock.monotonic())
      running.delete(stream)
    }
  }
  return (streams) => {
    const due = streams.filter((stream) => ageOf(stream) >= refreshMs && !running.has(stream))
    if (due.length > 0) {
      const done = run(due)
      for (const stream of due) running.set(stream, done)
    }
    return Promise.all(
      streams.flatMap((stream) => (ageOf(stream) < validMs ? [] : (running.get(stream) ?? []))),
    )
  }
}
