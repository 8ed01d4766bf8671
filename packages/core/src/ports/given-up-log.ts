import { transportInstruments } from '../telemetry/instruments.ts'
import { portRules, readOptions, type OptionShape } from '../options/read-options.ts'
import type { Failure } from '../policies/failure.ts'
import { createBoundedLines } from './bounded-lines.ts'
import type { Clock } from './clock.ts'
import type { LogFields, Logger } from './logger.ts'
import type { InstrumentId, Telemetry, TelemetryScope } from './telemetry.ts'

/**
 * What became of a message that goes no further by itself: `discarded` (taken off its source without a copy),
 * `deadLettered` (kept where an operator can see it), `skipped` (passed over, it stays where it is), `dropped`
 * (a write that was refused after its caller had stopped waiting) or `unresolved` (the outcome at the broker is
 * unknown: it may be redelivered, even in addition to a confirmed copy).
 */
export type GivenUpAs = 'discarded' | 'deadLettered' | 'skipped' | 'dropped' | 'unresolved'

/** A message that the library gives up, or several of one cause. */
export interface GivenUpMessage extends Failure {
  /** What became of it. */
  readonly as: GivenUpAs
  /** Its id, where one is known; of several, the last one. */
  readonly messageId?: string | undefined
  /** The queue, topic or store that it was taken from. */
  readonly place: string
  /** How many of them. @defaultValue 1 */
  readonly count?: number
  /** More for the log line, within the rules of every `LogFields`. */
  readonly fields?: LogFields
}

/** Logs and counts every message that the library gives up on. */
export interface GivenUpLog {
  /** Counts it, and logs it: ten lines of a kind within ten seconds, then one for the rest of them. */
  report(message: GivenUpMessage): void
  /** Logs what was not told yet. */
  close(): void
}

/** What the log works with. */
export interface GivenUpLogOptions {
  /** Gets a warning for each. */
  readonly logger: Logger
  /** Gets a count for each, under `litebus.messages.given_up`. */
  readonly telemetry: Telemetry
  /** Scope of that counter. */
  readonly scope: TelemetryScope
  /** Times the rate-limit windows. */
  readonly clock: Clock
}

const shape: OptionShape<GivenUpLogOptions> = {
  logger: { ...portRules.logger, optional: false },
  telemetry: { ...portRules.telemetry, optional: false },
  scope: 'text',
  clock: { ...portRules.clock, optional: false },
}

const texts: Readonly<Record<GivenUpAs, string>> = {
  discarded: 'delivery discarded',
  deadLettered: 'messages became dead letters',
  skipped: 'message skipped',
  dropped: 'message dropped',
  unresolved: 'message unresolved: it may come again, also beside its copy',
}

/** Starts with nothing given up. */
export function createGivenUpLog(given: GivenUpLogOptions): GivenUpLog {
  const { logger, telemetry, scope, clock } = readOptions('given-up log', given, { shape, open: true })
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
