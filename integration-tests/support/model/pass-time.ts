/* Lets time pass beside a database. No time is skipped while a statement runs, so a slow machine does not make leases expire. */
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { DatabaseClock } from '../services/postgres/database-clock.ts'
import type { Wire } from './wire.ts'
import type { World } from './worlds.ts'

/** The server detects deadlocks and times locks out in real time. While a statement waits, the clock is only this much faster. */
const speedBesideLocks = 20

interface Locks {
  /** The number of statements that wait for a lock. */
  readonly countWaiting: () => Promise<number>
  /** Whether a call may be pausing in real time, before it tries a lock again. */
  readonly isRetrying?: () => boolean
}

export function passingTime(clock: DatabaseClock, wire: Wire, locks: Locks): Pick<World, 'pass' | 'jump'> {
  const skip = (ms: number): Promise<void> => wire.holdDuring(clock.advance(ms))
  const activity = async (): Promise<'idle' | 'blocked' | 'running'> => {
    if (wire.busy > 0) await wire.answered(20)
    const isSlow = wire.busy > 0
    // The statement that follows an answer can take a turn of the event loop.
    let quietTurns = 0
    for (let turn = 0; turn < 3; turn += 1) {
      await setImmediate()
      if (wire.busy === 0) quietTurns += 1
    }
    if (quietTurns === 3) return locks.isRetrying?.() ? 'blocked' : 'idle'
    if (!isSlow || wire.busy === 0) return 'running'
    const waiting = await locks.countWaiting()
    return waiting > 0 && waiting >= wire.busy ? 'blocked' : 'running'
  }
  return {
    async pass(ms, isDone) {
      // Busy time counts only in part: enough to end the wait for a system that never rests.
      const elapsed = (): number => clock.advancedMs() + performance.now() / 10
      for (const end = elapsed() + ms; elapsed() < end;) {
        const state = await activity()
        if (isDone?.()) return
        if (state === 'running') continue
        const leftMs = end - elapsed()
        // A long wait takes growing steps, which saves most polls.
        const leastMs = wire.delayed > 0 ? 1 : Math.min(isDone ? 1000 : 5000, 100 + (ms - leftMs) / 2)
        const stepMs = Math.ceil(
          Math.max(1, Math.min(leftMs, Math.max(leastMs, clock.nextTimerAt() - clock.monotonic()))),
        )
        await skip(stepMs)
        if (state === 'blocked') await setTimeout(Math.max(0, stepMs / speedBesideLocks - 20))
      }
    },
    jump: skip,
  }
}
