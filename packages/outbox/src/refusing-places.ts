import type { BackoffOptions, Clock, Failure, FailureCategory, Logger } from '@litebus/core'
import { backoffDelayMs, type OutboundMessage } from '@litebus/core/adapter'

/**
 * Holds back messages for destinations that reject all publishes: a full queue, a missing exchange, a missing
 * permission. Such a rejection is not the message's fault, so it uses no attempt. One trial message at a time tests
 * whether the destination has recovered; a probe could not, since a full queue still exists.
 */
export interface RefusingPlaces {
  /** Milliseconds until this message may be sent; 0 when it may. */
  waitMs(message: OutboundMessage): number
  /**
   * Records a rejection. Returns the milliseconds until the message is due again, or undefined if the message is at
   * fault.
   */
  refused(message: OutboundMessage, failure: Failure): number | undefined
  /**
   * Records that a reachable destination answered neither of two publishes of a message, as with a queue that has lost
   * its leader. Each further message would leave duplicates there, so only one trial message at a time is sent.
   */
  silent(message: OutboundMessage, failure: Failure): void
  /** Records that the message was confirmed. */
  taken(message: OutboundMessage): void
  /** Destinations that refuse messages now. */
  destinations(): readonly string[]
}

/** Options of {@link createRefusingPlaces}. */
export interface RefusingPlacesOptions {
  /** Backoff between trial messages to a destination and routing key. */
  readonly waits: BackoffOptions
  /** Time source. */
  readonly clock: Clock
  /** Random number source, uniform in [0, 1). */
  readonly random: () => number
  /** Logs destinations that reject messages. */
  readonly logger: Logger
}

/** Rejections in these categories are caused by the destination; all others by the message. */
const categoriesOfPlaces: ReadonlySet<FailureCategory> = new Set([
  'DEPENDENCY',
  'THROTTLED',
  'AUTHENTICATION',
  'AUTHORIZATION',
])

const repeatLogMs = 60_000
const overdueMs = 30_000
const maxPlaces = 1000
const maxRefusedMessages = 10_000

interface Place {
  readonly destination: string
  isRefusing: boolean
  /** Trials in a row that were refused. */
  refusals: number
  /** Monotonic time of the next trial. */
  trialAt: number
  /** Id of the current trial message. */
  trial: string | undefined
  /** All trials since the last refusal: the confirm of one may come after the next one has begun. */
  readonly trials: Set<string>
  /** Whether this refusal was logged; only then is the recovery logged too. */
  wasLogged: boolean
}

/** Creates the tracker, with no destination marked as rejecting. */
export function createRefusingPlaces(options: RefusingPlacesOptions): RefusingPlaces {
  const { waits, clock, random, logger } = options
  const places = new Map<string, Place>()
  /**
   * Rejections per message. A message that by itself exceeds its queue's capacity is always rejected, and would block
   * the others on each retry.
   */
  const refusalsOf = new Map<string, number>()
  /** By destination, since each message may have a routing key of its own. */
  const loggedAt = new Map<string, number>()
  let refusing = 0
  let forgetAtSize = maxPlaces

  /** A long overdue trial means that no message is waiting: another instance may have sent them all. */
  const isAwaited = ({ isRefusing, trialAt }: Place, now: number): boolean =>
    isRefusing && trialAt > now - (waits.maxDelayMs ?? 0) - overdueMs
  const forgetUnused = (): void => {
    const now = clock.monotonic()
    for (const [name, place] of places) {
      if (isAwaited(place, now)) continue
      if (place.isRefusing) refusing -= 1
      places.delete(name)
    }
    for (const [destination, at] of loggedAt) if (now - at >= repeatLogMs) loggedAt.delete(destination)
    forgetAtSize = Math.max(maxPlaces, 2 * places.size)
  }
  const placeOf = (message: OutboundMessage): Place => {
    const name = nameOf(message)
    const known = places.get(name)
    if (known !== undefined) return known
    if (places.size >= forgetAtSize) forgetUnused()
    const place: Place = {
      destination: message.destination,
      isRefusing: false,
      refusals: 0,
      trialAt: 0,
      trial: undefined,
      trials: new Set(),
      wasLogged: false,
    }
    places.set(name, place)
    return place
  }
  const refuse = ({ destination, messageId }: OutboundMessage, place: Place, code: string): void => {
    if (place.isRefusing && place.trial !== messageId) return
    const now = clock.monotonic()
    if (!place.isRefusing) refusing += 1
    place.isRefusing = true
    place.trial = undefined
    place.trials.clear()
    place.refusals += 1
    place.trialAt = now + backoffDelayMs(place.refusals, waits, random)
    if (now - (loggedAt.get(destination) ?? Number.NEGATIVE_INFINITY) < repeatLogMs) return
    loggedAt.set(destination, now)
    place.wasLogged = true
    logger.warn('destination refuses messages: they wait, and no attempt is spent', { destination, code })
  }
  return {
    destinations() {
      const now = clock.monotonic()
      return [...places.values()]
        .filter((place) => isAwaited(place, now))
        .map(({ destination }) => destination)
    },
    silent(message, { code }) {
      refuse(message, placeOf(message), code)
    },
    waitMs(message) {
      if (refusing === 0) return 0
      const place = places.get(nameOf(message))
      if (place?.isRefusing !== true || place.trial === message.messageId) return 0
      const now = clock.monotonic()
      if (place.trialAt > now) return Math.ceil(place.trialAt - now)
      place.trial = message.messageId
      if (place.trials.size >= maxRefusedMessages) place.trials.clear()
      place.trials.add(message.messageId)
      // Other messages wait for this trial's result; if none arrives in time, the next trial starts.
      place.trialAt = now + backoffDelayMs(place.refusals + 1, waits, random)
      return 0
    },
    refused(message, failure) {
      if (!categoriesOfPlaces.has(failure.category)) return undefined
      const { messageId } = message
      const place = placeOf(message)
      refuse(message, place, failure.code)
      const refusals = (refusalsOf.get(messageId) ?? 0) + 1
      if (refusalsOf.size >= maxRefusedMessages) refusalsOf.clear()
      refusalsOf.set(messageId, refusals)
      // Due after the next trial, so that a different message is used for that trial.
      return Math.ceil(
        Math.max(1, place.trialAt - clock.monotonic()) + backoffDelayMs(refusals, waits, random),
      )
    },
    taken(message) {
      if (refusalsOf.size > 0) refusalsOf.delete(message.messageId)
      if (refusing === 0) return
      const place = places.get(nameOf(message))
      if (place?.isRefusing !== true || !place.trials.has(message.messageId)) return
      refusing -= 1
      place.isRefusing = false
      place.refusals = 0
      place.trial = undefined
      if (place.wasLogged)
        logger.info('destination takes messages again', { destination: message.destination })
      place.wasLogged = false
    },
  }
}

/** Includes the routing key: one key of an exchange may be unroutable while the others work. */
function nameOf({ destination, routingKey }: OutboundMessage): string {
  return routingKey === undefined ? destination : JSON.stringify([destination, routingKey])
}
