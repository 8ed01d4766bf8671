import { OptionsError } from '../../api/errors/errors.ts'
import { transportClosed } from '../../api/errors/transport-errors.ts'
import {
  checkOptions,
  optional,
  required,
  type OptionChecks,
  type OptionShape,
} from '../../util/options/option-rules.ts'
import { rangeFaults, resolveOptions, withDefaults } from '../../util/options/read-options.ts'
import type { Delivery } from '../../ports/transport/delivery.ts'
import type { SubscriberEvents } from '../../util/logging/isolate-subscriber.ts'
import type { SubscribeOptions, Subscription, TransportConsumer } from '../../ports/transport/transport.ts'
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
  /** The subscriber's `prefetch` or its default; never above the broker's `maxPrefetch`. */
  readonly prefetch: number
  /**
   * Whether the subscription is a scan: it keeps no delivered message in memory, and delivers none twice.
   */
  readonly scans: boolean
}

/** Creates a subscription; rejects if the source cannot be subscribed to. */
export type Subscribe = (
  request: SubscribeRequest,
  onDelivery: (delivery: Delivery) => void,
) => Promise<Pick<ManagedSubscription<never>, 'ended' | 'state' | 'pause' | 'resume' | 'stop'>>

/** Broker-specific limits on subscribe requests. */
export interface ConsumerLimits {
  /** Maximum `prefetch`. @defaultValue 65 535, since AMQP's prefetch count has 16 bits */
  readonly maxPrefetch?: number
  /** Additional validation of a request. @defaultValue nothing */
  readonly check?: (request: SubscribeOptions, checks: OptionChecks) => void
}

const limitsShape: OptionShape<ConsumerLimits> = {
  maxPrefetch: optional.integer(65_535, { min: 1 }),
  check: 'function?',
}

function requestShape(maxPrefetch: number): OptionShape<SubscribeOptions> {
  return {
    source: required.text,
    maxInFlight: required.integer({ min: 1 }),
    maxInFlightIfSmall: optional.integer(undefined, { min: 1, max: 65_535 }),
    prefetch: optional.derived(
      optional.integer(undefined, { min: 1, max: maxPrefetch }),
      ({ maxInFlight }: SubscribeOptions) => Math.min(maxInFlight, maxPrefetch),
    ),
    orderOf: 'function?',
    recorded: optional.any(false),
    holdsMany: optional.any(false),
    onFailure: 'function?',
    onRevoked: 'function?',
    onStateChange: 'function?',
  }
}

/** Calls the callbacks on the subscriber's own object, which they may use as `this`, rather than on a copy. */
function callbacksOf(request: SubscribeOptions): SubscriberEvents {
  return {
    onFailure: (error) => request.onFailure?.(error),
    onRevoked: () => request.onRevoked?.(),
    onStateChange: (state) => request.onStateChange?.(state),
  }
}

/**
 * Validates requests and applies their defaults, tracks subscriptions, and stops them on close. `system` names the
 * broker in errors.
 *
 * @throws OptionsError naming every fault of `limits`.
 */
export function createTransportConsumer(
  system: string,
  subscribe: Subscribe,
  limits: ConsumerLimits = {},
): ManagedConsumer {
  const { options, checks: limitChecks } = resolveOptions<ConsumerLimits, 'check'>(
    'transport consumer',
    limits,
    { shape: limitsShape },
  )
  if (limitChecks.faults.length > 0) throw new OptionsError('transport consumer', limitChecks.faults)
  const shape = requestShape(options.maxPrefetch)
  const running = new Set<{ readonly stop: (options: { readonly budgetMs: number }) => Promise<unknown> }>()
  let closed = false
  const refuse = (): never => {
    throw transportClosed(system)
  }
  const start = async (
    given: SubscribeOptions,
    onDelivery: (delivery: Delivery) => void,
    scans: boolean,
  ): Promise<Subscription> => {
    if (closed) refuse()
    const request: SubscribeRequest = { ...withDefaults(given, shape), ...callbacksOf(given), scans }
    const checks = checkOptions()
    // Names are not checked: a newer subscriber may pass options that this version does not know.
    checks.faults.push(...rangeFaults<SubscribeOptions>('', request, shape))
    options.check?.(request, checks)
    if (checks.faults.length > 0) throw new OptionsError('subscribe', checks.faults)
    const subscription = await subscribe(request, onDelivery)
    running.add(subscription)
    subscription.ended.addEventListener('abort', () => running.delete(subscription), { once: true })
    if (closed) {
      await subscription.stop({ budgetMs: 0 })
      refuse()
    }
    return subscription
  }
  return {
    get closed() {
      return closed
    },
    scanner: { subscribe: (request, onDelivery) => start(request, onDelivery, true) },
    subscribe: (request, onDelivery) => start(request, onDelivery, false),
    async close() {
      closed = true
      await Promise.all([...running].map((subscription) => subscription.stop({ budgetMs: 0 })))
    },
  }
}
