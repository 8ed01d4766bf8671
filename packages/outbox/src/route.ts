import type { StoredMessage } from '@litebus/core'

/** Where a message goes. */
export interface Route {
  /** Queue, topic or (with a routing key) exchange, as the transport names it. */
  readonly destination: string
  /** Routing key within the destination, for brokers that have one. */
  readonly routingKey?: string
}

/** Options for routing messages. */
export interface RoutingOptions {
  /**
   * Chooses the route of each message; `undefined` falls back to topic and contract name. If it throws, the message is
   * deferred without using an attempt.
   */
  readonly resolve?: (message: StoredMessage) => Route | undefined
  /** Maps a route to a tenant's own route, for example by adding a prefix. @defaultValue the route is unchanged */
  readonly forTenant?: (route: Route, tenantId: string) => Route
}

/** The route of a message: resolver, else topic, else contract name; then the tenant strategy. */
export function routeOf(message: StoredMessage, { resolve, forTenant }: RoutingOptions): Route {
  const route = checked(resolve?.(message) ?? { destination: message.topic ?? message.contractName })
  return forTenant !== undefined && message.tenantId !== undefined
    ? checked(forTenant(route, message.tenantId))
    : route
}

/** An invalid route is a fault of the service, not of the message, which may still be sent later. */
function checked(route: Route): Route {
  const { destination } = route as { readonly destination?: unknown }
  if (typeof destination === 'string' && destination !== '') return route
  throw new TypeError(
    `expected routing to return { destination }, found ${route instanceof Promise ? 'a promise; routing must be synchronous' : typeof route}`,
  )
}
