import type { Clock, Failure, Logger } from '@litebus/core'
import { backoffDelayMs, sleep, type Delivery } from '@litebus/core/adapter'
import type { TimeoutBudget } from '@litebus/core/internal'
import type { Intake } from '@litebus/delivery'
import { createGivingUp } from '@litebus/delivery/internal'

/** Holds deliveries and pauses intake while a dependency of the handlers is unavailable. */
export interface DependencyOutage {
  /** Waits before the handler is retried. Returns `goBack` on a stop or at the hold limit. */
  hold(delivery: Delivery, failure: Failure, heldUntil: number): Promise<'again' | 'goBack'>
  /** Stops tracking a delivery; intake resumes when none is held. */
  release(delivery: Delivery): void
}

/** Options of outage handling. */
export interface DependencyOutageOptions {
  /** Paused while anything is held. */
  readonly intake: Pick<Intake, 'pause' | 'resume' | 'suspend'>
  /** Determines when the next message may be dead-lettered. */
  readonly budget: TimeoutBudget
  /** Aborts when the consumer stops. */
  readonly stopping: AbortSignal
  /** Where log lines go. */
  readonly logger: Logger
  /** The clock. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
  /** Queue, topic or subscription. */
  readonly source: string
}

const waits = { initialDelayMs: 1000, multiplier: 2, maxDelayMs: 30_000, jitter: 'equal' } as const

/** Creates the outage state of one consumer. */
export function createDependencyOutage(options: DependencyOutageOptions): DependencyOutage {
  const { intake, budget, stopping, logger, clock, random, source } = options
  /** Held deliveries, each with how often its handler was tried meanwhile. */
  const held = new Map<Delivery, number>()
  const givingUp = createGivingUp(intake)

  const begin = ({ category, code }: Failure): void => {
    intake.pause('dependency')
    logger.error('the timeout budget is used up: intake is paused and handlers are retried', {
      source,
      category,
      code,
    })
  }
  const giveUp = (): void => {
    logger.error('a dependency was unavailable for the whole hold limit: deliveries are requeued', {
      source,
    })
    givingUp.giveUp((signal) => sleep(clock, Math.max(waits.maxDelayMs, budget.untilToken()), signal))
  }
  return {
    async hold(delivery, failure, heldUntil) {
      const givenUp = givingUp.signal
      if (held.size === 0) begin(failure)
      const tries = (held.get(delivery) ?? 0) + 1
      held.set(delivery, tries)
      const leftMs = heldUntil - clock.monotonic()
      if (leftMs <= 0) giveUp()
      else {
        const waitMs = Math.min(leftMs, backoffDelayMs(tries, waits, random))
        await sleep(clock, waitMs, AbortSignal.any([stopping, givenUp]))
      }
      return stopping.aborted || givenUp.aborted ? 'goBack' : 'again'
    },
    release(delivery) {
      if (!held.delete(delivery) || held.size > 0) return
      intake.resume('dependency')
      logger.info('no message is held any more because of a dependency', { source })
    },
  }
}
