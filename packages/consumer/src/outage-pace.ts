/*
 * Keeps an outage from moving a whole source to its dead letters.
 *
 * After a few such dead letters without a success between them, the deliveries take turns, with a growing pause. They wait before their
 * first attempt, so no message gets more attempts than its profile allows.
 */
import type { Clock, Logger } from '@litebus/core'

const toleratedDeadLetters = 5
const firstPauseMs = 1000
const longestPauseMs = 30_000

/** Slows a consumer down while its messages become dead letters because of an outage. */
export interface OutagePace {
  /** Resolves when a delivery may run, or when `wait` returns false. `recovered` aborts at the next success. */
  turn(wait: (delayMs: number, recovered: AbortSignal) => Promise<boolean>): Promise<void>
  /** Whether deliveries have to take turns. */
  readonly isSlow: boolean
  /** Records a dead letter whose failure is an outage. */
  lost(): void
  /** Restores the full pace. */
  succeeded(): void
}

/** Creates the pace of one consumer. */
export function createOutagePace(options: {
  readonly clock: Clock
  readonly logger: Logger
  readonly source: string
}): OutagePace {
  const { clock, logger, source } = options
  let deadLetters = 0
  let slow: { pauseMs: number; nextAtMs: number; readonly recovery: AbortController } | undefined
  return {
    get isSlow() {
      return slow !== undefined
    },
    async turn(wait) {
      while (slow !== undefined) {
        const now = clock.monotonic()
        if (now >= slow.nextAtMs) {
          slow.pauseMs = Math.min(2 * slow.pauseMs, longestPauseMs)
          slow.nextAtMs = now + slow.pauseMs
          return
        }
        if (!(await wait(slow.nextAtMs - now, slow.recovery.signal))) return
      }
    },
    lost() {
      if (++deadLetters !== toleratedDeadLetters) return
      const nextAtMs = clock.monotonic() + firstPauseMs
      slow = { pauseMs: firstPauseMs, nextAtMs, recovery: new AbortController() }
      logger.warn('an outage is making dead letters: the consumer slows down until a message succeeds', {
        source,
      })
    },
    succeeded() {
      slow?.recovery.abort()
      slow = undefined
      deadLetters = 0
    },
  }
}
