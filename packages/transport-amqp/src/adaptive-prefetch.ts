import type { Clock } from '@litebus/core'
import type { ManagedSubscription, SubscribeRequest } from '@litebus/core/adapter'
import type { ConsumeChannel } from './consume-channel.ts'

/** Chooses between the `prefetch` and the `maxInFlightIfSmall` of a request. */
export interface AdaptivePrefetch {
  /** The prefetch of the next consumer. */
  readonly current: number
  /** Whether to keep a delivery. If not, its channel is about to close, which requeues it. */
  admits(channel: ConsumeChannel, bytes: number): boolean
}

/** The prefetch rises again after this many small bodies in a row, and at most once a minute. */
const smallRun = 1000
const smallBytes = 64 * 1024
const raiseAfterMs = 60_000

/** How long the held deliveries may take to be settled before their channel closes. */
const settleWaitMs = 5000

/**
 * RabbitMQ limits the prefetch in messages, and a consumer's limit cannot change. So a subscription starts with the high limit,
 * and replaces its channel if large bodies pile up. Replacing only the consumer would let another instance overtake them.
 */
export function createAdaptivePrefetch(
  { prefetch: low, maxInFlightIfSmall = low }: Pick<SubscribeRequest, 'prefetch' | 'maxInFlightIfSmall'>,
  subscription: Pick<ManagedSubscription<never>, 'inFlight' | 'buffered' | 'maxInFlight'>,
  { clock, onChange }: { readonly clock: Clock; readonly onChange: (prefetch: number) => void },
): AdaptivePrefetch {
  const high = Math.max(low, maxInFlightIfSmall)
  let current = high
  let changedAt = 0
  let smallInRow = 0

  const held = (): number => subscription.inFlight + (subscription.buffered ?? 0)
  const wanted = (): number => {
    if (current === high) return (subscription.maxInFlight ?? low) < high && held() >= low ? low : high
    return smallInRow >= smallRun && clock.monotonic() >= changedAt + raiseAfterMs ? high : low
  }
  return {
    get current() {
      return current
    },
    admits(channel, bytes) {
      if (channel.isRetiring) return false
      smallInRow = bytes <= smallBytes ? smallInRow + 1 : 0
      const next = wanted()
      if (next === current) return true
      current = next
      changedAt = clock.monotonic()
      onChange(current)
      channel.retire(held, settleWaitMs)
      return false
    },
  }
}
