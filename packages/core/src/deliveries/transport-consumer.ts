import { OptionsError } from '../errors/errors.ts'
import { transportClosed } from '../errors/transport-errors.ts'
import { checkOptions, type OptionChecks } from '../options/option-checks.ts'
import type { Delivery } from '../ports/delivery.ts'
import type { SubscribeOptions, TransportConsumer } from '../ports/transport.ts'
import type { ManagedSubscription } from './subscription.ts'

/** The consuming side of a transport; closed with the transport. */
export interface ManagedConsumer extends TransportConsumer {
  /** True once it was closed. */
  readonly closed: boolean
  /** Subscribes with `scans`, for an adapter that offers `Transport.scanner`. */
  readonly scanner: TransportConsumer
  /** Stops all subscriptions immediately, including those still starting. */
  close(): Promise<void>
}

/** The subscribe request that an adapter receives. */
export interface SubscribeRequest extends SubscribeOptions {
  /**
   * Whether the subscription is a scan: it keeps no delivered message in memory, and delivers none twice.
   * @defaultValue false
   */
  readonly scans?: boolean
}

/** Creates a subscription; rejects if the source cannot be subscribed to. */
export type Subscribe = (
  request: SubscribeRequest,
  onDelivery: (delivery: Delivery) => void,
) => Promise<Pick<ManagedSubscription<never>, 'ended' | 'state' | 'pause' | 'resume' | 'stop'>>

/** Broker-specific limits on subscribe requests. */
export interface ConsumerLimits {
  /** Maximum `prefetch`. @defaultValue 65 535 */
  readonly maxPrefetch?: number
  /** Additional validation of a request. @defaultValue nothing */
  readonly check?: (request: SubscribeOptions, checks: OptionChecks) => void
}

/** Validates requests, tracks subscriptions, and stops them on close. `system` names the broker in errors. */
export function createTransportConsumer(
  system: string,
  subscribe: Subscribe,
  { maxPrefetch = 65_535, check }: ConsumerLimits = {},
): ManagedConsumer {
  const running = new Set<{ readonly stop: (options: { readonly budgetMs: number }) => Promise<unknown> }>()
  let closed = false
  const refuse = (): never => {
    throw transportClosed(system)
  }
  const consumer: ManagedConsumer = {
    get closed() {
      return closed
    },
    scanner: {
      subscribe(request, onDelivery) {
        const scan: SubscribeRequest = { ...request, scans: true }
        return consumer.subscribe(scan, onDelivery)
      },
    },
    async subscribe(request, onDelivery) {
      if (closed) refuse()
      const checks = checkOptions()
      checks.text('source', request.source)
      checks.integer('maxInFlight', request.maxInFlight, { min: 1 })
      const { prefetch = Math.min(request.maxInFlight, maxPrefetch) } = request
      checks.integer('prefetch', prefetch, { min: 1, max: maxPrefetch })
      check?.(request, checks)
      if (checks.faults.length > 0) throw new OptionsError('subscribe', checks.faults)
      const subscription = await subscribe(request, onDelivery)
      running.add(subscription)
      subscription.ended.addEventListener('abort', () => running.delete(subscription), { once: true })
      if (closed) {
        await subscription.stop({ budgetMs: 0 })
        refuse()
      }
      return subscription
    },
    async close() {
      closed = true
      await Promise.all([...running].map((subscription) => subscription.stop({ budgetMs: 0 })))
    },
  }
  return consumer
}
