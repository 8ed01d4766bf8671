import { maxTimerMs, sleep, type Delivery } from '@litebus/core/adapter'
import type { ResolvedConsumerOptions } from './consumer-options.ts'

/**
 * A message that crashes its process raises the delivery count of every message in flight, so all would reach the limit
 * together. Deliveries close to the limit are suspects: they run one at a time, in an order that is reversed with each
 * delivery. So each of the other messages runs before the crashing one in one of two rounds.
 */
export interface Suspects {
  /** Whether a delivery has to wait for its turn. */
  includes(delivery: Delivery): boolean
  /** Whether the broker would not deliver the message again. */
  isLast(delivery: Delivery): boolean
  /**
   * Waits for the turn, for half the hold limit at most, or until `signal` aborts. Returns an idempotent function that
   * ends the turn.
   */
  turn(delivery: Delivery, signal: AbortSignal): Promise<() => void>
}

/** The last deliveries before the limit are suspects: two rounds, plus two for acks lost in a crash. */
const lastDeliveries = 4
/** The first deliveries are never suspects, whatever the limit, since one or two requeues are common. */
const firstDeliveries = 3
/** How long the first suspect waits for other suspects delivered with it. */
const gatherMs = 100

/** Creates the {@link Suspects} of one consumer. */
export function createSuspects(options: ResolvedConsumerOptions): Suspects {
  const { transport, source, clock, concurrency, maxDeliveries, holdLimitMs } = options
  const waiting: { readonly isReversed: boolean; readonly run: () => Promise<unknown> }[] = []
  let isServing = false

  const serve = async (): Promise<void> => {
    isServing = true
    await sleep(clock, gatherMs)
    while (waiting.length > 0)
      await (waiting[0]?.isReversed === true ? waiting.pop() : waiting.shift())?.run()
    isServing = false
  }
  return {
    includes({ deliveryCount = 1 }) {
      if (deliveryCount <= firstDeliveries || concurrency === 1) return false
      const { deliveryLimit = maxDeliveries } = transport.capabilitiesOf(source)
      return deliveryCount > Math.min(maxDeliveries, deliveryLimit + 1) - lastDeliveries
    },
    isLast: ({ deliveryCount = 1 }) =>
      deliveryCount > (transport.capabilitiesOf(source).deliveryLimit ?? Infinity),
    async turn({ deliveryCount = 1 }, signal) {
      const called = new AbortController()
      const { promise: ended, resolve } = Promise.withResolvers<undefined>()
      waiting.push({
        isReversed: deliveryCount % 2 === 0,
        run() {
          called.abort()
          return ended
        },
      })
      if (!isServing) void serve()
      await sleep(clock, Math.min(holdLimitMs / 2, maxTimerMs), AbortSignal.any([signal, called.signal]))
      return () => {
        resolve(undefined)
      }
    },
  }
}
