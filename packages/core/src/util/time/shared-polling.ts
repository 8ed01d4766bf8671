import type { Clock, Timer } from '../../ports/clock.ts'
import { onNextTick } from './event-loop.ts'
import { processWide } from '../process/process-wide.ts'

/**
 * A clock on which a timer joins a pending one of the same duration. It may fire early, but never late. Loops that sleep
 * on it wake together, so that one query can serve them all.
 */
export function alignedClock(clock: Clock): Clock {
  const pending = new Map<number, { readonly timer: Timer; readonly members: Set<{ run: () => void }> }>()
  return {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    schedule(delayMs, run) {
      const shared = pending.get(delayMs) ?? {
        members: new Set(),
        timer: clock.schedule(delayMs, (): void => {
          pending.delete(delayMs)
          for (const member of shared.members) member.run()
        }),
      }
      const own = { run }
      shared.members.add(own)
      pending.set(delayMs, shared)
      return {
        cancel() {
          shared.members.delete(own)
          if (shared.members.size > 0 || pending.get(delayMs) !== shared) return
          pending.delete(delayMs)
          shared.timer.cancel()
        },
      }
    },
  }
}

const pollingClocks = processWide('pollingClocks', () => new WeakMap<Clock, Clock>())

/** The one {@link alignedClock} of all polls on a clock. */
export function pollingClock(clock: Clock): Clock {
  const aligned = pollingClocks.get(clock) ?? alignedClock(clock)
  pollingClocks.set(clock, aligned)
  return aligned
}

/** Serves the calls of one tick with one `read`. It starts after all of them, so no caller gets a stale result. */
export function coalesce<TResult, TKey = void>(
  read: (keys: readonly TKey[]) => Promise<TResult>,
): (key: TKey) => Promise<TResult> {
  let keys: TKey[] = []
  let result: Promise<TResult> | undefined
  return (key) => {
    keys.push(key)
    return (result ??= new Promise<void>((resolve) => {
      onNextTick(resolve)
    }).then(() => {
      const all = keys
      keys = []
      result = undefined
      return read(all)
    }))
  }
}
