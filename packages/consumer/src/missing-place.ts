import type { Clock, Logger, Transport } from '@litebus/core'
import type { Intake } from '@litebus/delivery'
import { createGivingUp, untilProbed } from '@litebus/delivery/internal'

/** Keeps a source from being drained into a missing dead-letter queue. */
export interface MissingPlace {
  /**
   * Reports that the dead-letter queue is missing: requeues all deliveries once, and suspends intake until it exists.
   */
  met(): void
}

/** Options of {@link createMissingPlace}. */
export interface MissingPlaceOptions {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf' | 'probe'>
  /** The queue, topic or subscription whose dead-letter queue is checked. */
  readonly source: string
  /** Suspended while the dead-letter queue is missing. */
  readonly intake: Pick<Intake, 'suspend'>
  /** Where log lines go. */
  readonly logger: Logger
  /** The clock. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

const waits = { initialDelayMs: 1000, multiplier: 2, maxDelayMs: 30_000, jitter: 'equal' } as const

/** Creates the {@link MissingPlace} of one source. */
export function createMissingPlace(options: MissingPlaceOptions): MissingPlace {
  const { transport, source, intake, logger, clock, random } = options
  const givingUp = createGivingUp(intake)
  let waiting = false
  const probe = async (): Promise<void> => {
    await transport.probe(source)
    if (!transport.capabilitiesOf(source).nativeDeadLetter) throw new Error('expected a dead-letter queue')
  }
  return {
    met() {
      if (waiting) return
      waiting = true
      logger.error(
        'a dead letter has no destination: deliveries are requeued, and intake pauses until the dead-letter queue of the source exists and is bound; create it, or set retry.deadLetterDestination',
        { source },
      )
      givingUp.giveUp(async (signal) => {
        await untilProbed({ probe, waits, clock, random }, signal)
        waiting = false
      })
    },
  }
}
