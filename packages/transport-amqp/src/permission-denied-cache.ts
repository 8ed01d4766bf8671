import type { Clock } from '@litebus/core'
import type { PublishIdentity } from './publish-window.ts'
import type { ServerClose } from './server-close.ts'

/**
 * Caches the exchanges and routing keys that the user may not publish to. The broker refuses by closing the channel,
 * which makes every other publish on it ambiguous, so that must not recur on each retry.
 */
export interface PermissionDeniedCache {
  /** The broker closed the channel. */
  closed(close: ServerClose): void
  /** Whether this publish would be refused as well. */
  covers(publish: Pick<PublishIdentity, 'exchange' | 'routingKey'>): boolean
}

/** How long a refusal is cached, in milliseconds; permissions may change. */
const rememberedMs = 60_000

/** Creates an empty cache. */
export function createPermissionDeniedCache(clock: Pick<Clock, 'monotonic'>): PermissionDeniedCache {
  const until = new Map<string, number>()
  const isRefused = (exchange: string, topic?: string): boolean =>
    (until.get(nameOf(exchange, topic)) ?? Number.NEGATIVE_INFINITY) > clock.monotonic()
  return {
    closed({ code, exchange, topic }) {
      if (code === 403 && exchange !== undefined)
        until.set(nameOf(exchange, topic), clock.monotonic() + rememberedMs)
    },
    // Called for every publish; the cache is usually empty.
    covers: ({ exchange, routingKey }) =>
      until.size > 0 && (isRefused(exchange) || isRefused(exchange, routingKey)),
  }
}

function nameOf(exchange: string, topic: string | undefined): string {
  return JSON.stringify([exchange, topic])
}
