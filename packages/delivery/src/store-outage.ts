import type { Clock, Logger } from '@litebus/core'
import {
  absenceOf,
  backoffDelayMs,
  errorFields,
  sleep,
  type OptionShape,
  withTimeout,
} from '@litebus/core/adapter'
import { isolateLogger, portRules, readOptions } from '@litebus/core/internal'
import { createGivingUp } from './giving-up.ts'
import { untilProbed, type Intake } from './intake.ts'

/** Store outage state, shared by all deliveries of one source. */
export interface StoreOutage {
  /** Aborts when the currently held deliveries must be requeued. A later subscription gets a new signal. */
  readonly givenUp: AbortSignal
  /** Reports that the store is unavailable; pauses intake. */
  began(): void
  /** Reports a successful store call; resumes intake. */
  ended(): void
  /** Backs off before the next attempt of a held delivery, at most until its hold limit. */
  wait(hold: HoldStep): Promise<void>
  /** A delivery reached its hold limit: requeues all held deliveries and suspends intake until the store recovers. */
  giveUp(): void
  /**
   * Call before intake starts: probes the store, and defers subscribing until it is available. Each subscription counts
   * as a delivery of every prefetched message, so restarts during an outage would exceed the broker's delivery limit.
   */
  suspendUnlessAvailable?(): Promise<void>
}

/** One wait of a held delivery. */
interface HoldStep {
  /** 1-based number of the failed attempt. */
  readonly attempt: number
  /** Milliseconds for which it may still be held. */
  readonly leftMs: number
  /** Aborts when the delivery must be requeued. */
  readonly givenUp: AbortSignal
}

/** Options of outage handling. */
interface StoreOutageOptions {
  /** The subscription. */
  readonly intake: Pick<Intake, 'pause' | 'resume' | 'suspend'>
  /** The store, or the inbox in front of it: no error is logged while another part has reported it as missing. */
  readonly store?: object
  /** Resolves when the store can be used. */
  readonly probe?: (() => Promise<void>) | undefined
  /** Returns how long an outage may last before a failed probe ends the subscription. @defaultValue no limit */
  readonly handOverMs?: (() => number) | undefined
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Queue, topic or subscription. */
  readonly source: string
  /** Where log lines go. */
  readonly logger: Logger
  /** The clock. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

const shape: OptionShape<StoreOutageOptions> = {
  intake: { members: ['pause', 'resume', 'suspend'] },
  store: 'any?',
  probe: 'function?',
  handOverMs: 'function?',
  stopping: 'object',
  source: 'text',
  logger: { ...portRules.logger, optional: false },
  clock: { ...portRules.clock, optional: false },
  random: 'function',
}

/** How long a start or a hand-over waits for a probe of the store. */
const probeMs = 5000
const waits = { initialDelayMs: 100, multiplier: 2, maxDelayMs: 5000, jitter: 'equal' } as const

/** Creates the outage state of one source; the store is assumed to be available. */
export function createStoreOutage(given: StoreOutageOptions): StoreOutage {
  const options = readOptions('store outage', given, { shape, open: true })
  const { intake, probe, stopping, source, clock, random } = options
  const logger = isolateLogger(options.logger)
  const absence = absenceOf(options.store ?? {}, { logger, clock })
  /** Present during an outage, and aborted at its end. */
  let active: AbortController | undefined
  const givingUp = createGivingUp(intake)

  const untilUsable = async (signal: AbortSignal): Promise<void> => {
    if (await untilProbed({ probe: () => probe?.(), waits, clock, random }, signal)) ended()
  }
  const ended = (): void => {
    if (active === undefined) return
    active.abort()
    active = undefined
    absence.end()
    intake.resume('store')
    logger.info('store is available again: intake resumes', { source })
  }
  /** While the probe succeeds, the instance would subscribe again at once, and use up the deliveries of its messages. */
  const handOver = async (signal: AbortSignal): Promise<void> => {
    const afterMs = options.handOverMs?.() ?? Number.POSITIVE_INFINITY
    if (probe === undefined || !Number.isFinite(afterMs)) return
    try {
      for (;;) {
        await sleep(clock, afterMs, signal)
        signal.throwIfAborted()
        await withTimeout(probe(), { clock, limitMs: probeMs, signal })
      }
    } catch {
      if (signal.aborted) return
      logger.warn('store is still unavailable: the subscription is left to other instances', { source })
      givingUp.giveUp(untilUsable)
    }
  }
  return {
    get givenUp() {
      return givingUp.signal
    },
    began() {
      if (active !== undefined) return
      active = new AbortController()
      void handOver(AbortSignal.any([active.signal, stopping, givingUp.signal]))
      intake.pause('store')
      const level = absence.isReported() ? 'info' : 'error'
      logger[level]('store is unavailable: intake is paused, deliveries are held', { source })
    },
    ended,
    async suspendUnlessAvailable() {
      if (probe === undefined) return
      try {
        await withTimeout(probe(), { clock, limitMs: probeMs, signal: stopping })
      } catch (error) {
        if (stopping.aborted) return
        const level = !absence.isReported() && absence.isNews(error) ? 'error' : 'info'
        logger[level]('store is unavailable: subscribing when it is back', { source, ...errorFields(error) })
        intake.suspend(async (signal) => {
          await untilProbed({ probe, waits: { ...waits, maxDelayMs: 2000 }, clock, random }, signal)
        })
      }
    },
    wait: ({ attempt, leftMs, givenUp }) =>
      sleep(
        clock,
        Math.min(leftMs, backoffDelayMs(attempt, waits, random)),
        AbortSignal.any([stopping, givenUp]),
      ),
    giveUp() {
      logger.error('hold limit reached: deliveries are requeued, and intake waits for the store', {
        source,
      })
      givingUp.giveUp(untilUsable)
    },
  }
}
