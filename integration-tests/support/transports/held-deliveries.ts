import type { Transport } from '@litebus/core'
import type { Delivery, SubscriptionState } from '@litebus/core/adapter'

/** Counts the deliveries that are handed out and not settled, by source. */
export interface HeldDeliveries {
  /** The transport, watched. */
  watch(transport: Transport): Transport
  /** How many are held of a source. */
  of(source: string): number
  /** Resolves when every subscription that consumed when it was called has noticed something, or after a second. */
  noticed(): Promise<void>
}

/**
 * A log-based broker does not track unsettled deliveries, and the suite needs the waiting count without them, so they
 * are counted here. A lost connection, a rebalance or a stop clears the deliveries it revokes, on the state change.
 */
export function countHeldDeliveries(
  revokes = (state: SubscriptionState): boolean => state !== 'consuming' && state !== 'paused',
): HeldDeliveries {
  const held = new Map<object, { readonly source: string; readonly deliveries: Set<Delivery> }>()
  const consuming = new Set<object>()
  return {
    of: (source) =>
      [...held.values()]
        .filter((one) => one.source === source)
        .reduce((sum, { deliveries }) => sum + deliveries.size, 0),
    async noticed() {
      const before = [...consuming]
      const deadline = performance.now() + 1000
      while (before.some((token) => consuming.has(token)) && performance.now() < deadline)
        await new Promise((resolve) => setTimeout(resolve, 1))
    },
    watch: (transport) => ({
      ...transport,
      consumer: {
        async subscribe(options, onDelivery) {
          const deliveries = new Set<Delivery>()
          const token = {}
          held.set(token, { source: options.source, deliveries })
          const subscription = await transport.consumer.subscribe(
            {
              ...options,
              onStateChange(state) {
                if (state === 'consuming') consuming.add(token)
                else consuming.delete(token)
                if (revokes(state)) deliveries.clear()
                options.onStateChange?.(state)
              },
            },
            (delivery) => {
              deliveries.add(delivery)
              const settling = <T>(result: Promise<T>): Promise<T> => {
                deliveries.delete(delivery)
                return result
              }
              try {
                onDelivery({
                  ...delivery,
                  accept: () => settling(delivery.accept()),
                  discard: (how) => settling(delivery.discard(how)),
                  returnToQueue: (how) => settling(delivery.returnToQueue(how)),
                })
              } catch (error) {
                // The transport returns the delivery itself.
                deliveries.delete(delivery)
                throw error
              }
            },
          )
          return subscription
        },
      },
      [Symbol.asyncDispose]: () => transport.close(),
    }),
  }
}
