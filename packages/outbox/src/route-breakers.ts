import type { Failure, FailureCategory, Logger } from '@litebus/core'
import { backoffDelayMs, type OutboundMessage, createLogThrottle } from '@litebus/core/adapter'
import { createCircuit, type Circuit, type CircuitOptions } from './circuit.ts'

/**
 * Holds back messages for destinations that reject all publishes: a full queue, a missing exchange, a missing
 * permission. Such a rejection is not the message's fault, so it uses no attempt. One trial message at a time tests
 * whether the destination has recovered; a probe could not, since a full queue still exists.
 */
export interface RouteBreakers {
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
  /** Describes one of these refusals. */
  describe(): string | undefined
}

/** Options of {@link createRouteBreakers}. */
export interface RouteBreakersOptions extends CircuitOptions {
  /** Logs destinations that reject messages. */
  readonly logger: Logger
}

/** Rejections in these categories are caused by the destination; all others by the message. */
const destinationFaults: ReadonlySet<FailureCategory> = new Set([
  'DEPENDENCY',
  'THROTTLED',
  'AUTHENTICATION',
  'AUTHORIZATION',
])

const repeatLogMs = 60_000
const overdueMs = 30_000
const maxRoutes = 1000
const maxRefusedMessages = 10_000

/** A destination and routing key whose circuit is open. */
interface OpenRoute {
  readonly destination: string
  readonly circuit: Circuit
  /** Of the last failure. */
  code?: string
  /** Id of the current trial message. */
  trial: string | undefined
  /** All trials since the last refusal: the confirm of one may come after the next one has begun. */
  readonly trials: Set<string>
  /** Whether this refusal was logged; only then is the recovery logged too. */
  wasLogged: boolean
}

/** Creates the tracker, with no destination marked as rejecting. */
export function createRouteBreakers(options: RouteBreakersOptions): RouteBreakers {
  const { waits, clock, random, logger } = options
  const routes = new Map<string, OpenRoute>()
  /**
   * Rejections per message. A message that by itself exceeds its queue's capacity is always rejected, and would block
   * the others on each retry.
   */
  const refusalsOf = new Map<string, number>()
  /** By destination, since each message may have a routing key of its own. */
  const throttle = createLogThrottle(clock, repeatLogMs)
  let forgetAtSize = maxRoutes

  /** A long overdue trial means that no message is waiting: another instance may have sent them all. */
  const isAwaited = ({ circuit }: OpenRoute): boolean =>
    -circuit.dueInMs() < (waits.maxDelayMs ?? 0) + overdueMs
  const routeOf = (message: OutboundMessage): OpenRoute | undefined =>
    routes.size === 0 ? undefined : routes.get(nameOf(message))
  const add = (message: OutboundMessage): OpenRoute => {
    if (routes.size >= forgetAtSize) {
      for (const [name, route] of routes) if (!isAwaited(route)) routes.delete(name)
      forgetAtSize = Math.max(maxRoutes, 2 * routes.size)
    }
    const { destination, messageId: trial } = message
    const circuit = createCircuit(options)
    const route: OpenRoute = { destination, circuit, trial, trials: new Set(), wasLogged: false }
    routes.set(nameOf(message), route)
    return route
  }
  const trip = (message: OutboundMessage, { code }: Failure): Circuit => {
    const route = routeOf(message) ?? add(message)
    const { destination, circuit } = route
    if (route.trial !== message.messageId) return circuit
    route.code = code
    route.trial = undefined
    route.trials.clear()
    circuit.trip()
    const count = throttle(destination)
    route.wasLogged ||= count > 0
    if (count > 0)
      logger.warn('destination refuses messages: they wait, and no attempt is spent', {
        destination,
        code,
        count,
      })
    return circuit
  }
  return {
    destinations: () => [...routes.values()].filter(isAwaited).map(({ destination }) => destination),
    describe() {
      const route = [...routes.values()].find(isAwaited)
      return route && `${route.destination} refuses messages: ${String(route.code)}`
    },
    silent: trip,
    waitMs(message) {
      const route = routeOf(message)
      if (route === undefined || route.trial === message.messageId) return 0
      const dueInMs = route.circuit.dueInMs()
      if (dueInMs > 0) return dueInMs
      route.trial = message.messageId
      if (route.trials.size >= maxRefusedMessages) route.trials.clear()
      route.trials.add(message.messageId)
      route.circuit.postpone()
      return 0
    },
    refused(message, failure) {
      if (!destinationFaults.has(failure.category)) return undefined
      const { messageId } = message
      const circuit = trip(message, failure)
      const refusals = (refusalsOf.get(messageId) ?? 0) + 1
      if (refusalsOf.size >= maxRefusedMessages) refusalsOf.clear()
      refusalsOf.set(messageId, refusals)
      // Due after the next trial, so that a different message is used for that trial.
      return Math.ceil(Math.max(1, circuit.dueInMs()) + backoffDelayMs(refusals, waits, random))
    },
    taken(message) {
      if (refusalsOf.size > 0) refusalsOf.delete(message.messageId)
      const route = routeOf(message)
      if (route?.trials.has(message.messageId) !== true) return
      routes.delete(nameOf(message))
      if (route.wasLogged) logger.info('destination takes messages again', { destination: route.destination })
    },
  }
}

/** Includes the routing key: one key of an exchange may be unroutable while the others work. */
function nameOf({ destination, routingKey }: OutboundMessage): string {
  return routingKey === undefined ? destination : JSON.stringify([destination, routingKey])
}
