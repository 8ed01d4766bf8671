import { transportInstruments } from '../telemetry/instruments.ts'
import type { Failure } from '../../policies/failure.ts'
import { createBoundedLines } from './summarizing-throttle.ts'
import type { Clock } from '../../ports/runtime/clock.ts'
import type { LogFields, Logger } from '../../ports/runtime/logger.ts'
import type { InstrumentId, Telemetry, TelemetryScope } from '../../ports/runtime/telemetry.ts'

/**
 * How the library gave up on a message: `discarded` (removed from its source without a copy), `deadLettered` (kept
 * where an operator can see it), `skipped` (passed over, it stays where it is), `dropped` (a write that was refused
 * after its caller had stopped waiting) or `unresolved` (the outcome at the broker is unknown: it may be redelivered,
 * even in addition to a confirmed copy).
 */
export type GivenUpAs = 'discarded' | 'deadLettered' | 'skipped' | 'dropped' | 'unresolved'

/** A message that the library gives up on, or several with the same cause. */
export interface GivenUpMessage extends Failure {
  /** What happened to it. */
  readonly as: GivenUpAs
  /** Message id, if known; for several messages, that of the last one. */
  readonly messageId?: string | undefined
  /** The queue, topic or store that it was taken from. */
  readonly place: string
  /** Number of messages. @defaultValue 1 */
  readonly count?: number
  /** Extra log fields; the restrictions of `LogFields` apply. */
  readonly fields?: LogFields
}

/** Logs and counts every message that the library gives up on. */
export interface GivenUpLog {
  /** Counts and logs it. Logs at most ten lines of a kind in ten seconds, then one summary line for the rest. */
  report(message: GivenUpMessage): void
  /** Logs the pending summary lines. */
  close(): void
}

/** Options of {@link createGivenUpLog}. */
export interface GivenUpLogOptions {
  /** Receives the warnings. */
  readonly logger: Logger
  /** Counts the messages as `litebus.messages.given_up`. */
  readonly telemetry: Telemetry
  /** Scope of that counter. */
  readonly scope: TelemetryScope
  /** Times the rate-limit windows. */
  readonly clock: Clock
}

const texts: Readonly<Record<GivenUpAs, string>> = {
  discarded: 'delivery discarded',
  deadLettered: 'messages became dead letters',
  skipped: 'message skipped',
  dropped: 'message dropped',
  unresolved: 'message unresolved: it may be redelivered, even if its copy was published',
}

/** Creates the log. */
export function createGivenUpLog({ logger, telemetry, scope, clock }: GivenUpLogOptions): GivenUpLog {
  const lines = createBoundedLines({ clock })
  const instrument: InstrumentId = { ...transportInstruments.givenUp, scope }

  const write = ({ as, messageId, place, category, code, fields }: GivenUpMessage, count: number): void => {
    logger.warn(texts[as], { ...fields, messageId, place, category, code, count })
  }
  return {
    report(message) {
      const { as, category, place, count = 1 } = message
      if (count <= 0) return
      telemetry.count(instrument, count, {
        'litebus.given_up.as': as,
        'litebus.given_up.place': place,
        'litebus.failure.category': category,
      })
      const kind = JSON.stringify([as, place, message.code])
      lines.tell(
        kind,
        (told) => {
          write(message, told)
        },
        count,
      )
    },
    close: () => {
      lines.close()
    },
  }
}
