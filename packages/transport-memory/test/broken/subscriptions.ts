import type { Transport } from '@litebus/core'
import type { Delivery, Subscription, SubscriptionState } from '@litebus/core/adapter'
import { later, withSubscribe, withSubscription, wrapTransport, type BrokenTransport } from './wrap.ts'

/** Silently ends the subscription as soon as it has to recover. */
function goneAfterTrouble(base: Transport): Transport {
  return withSubscribe(base, async (options, onDelivery) => {
    const subscription = await base.consumer.subscribe(
      {
        ...options,
        onStateChange: (state) => {
          options.onStateChange?.(state)
          if (state === 'recovering') queueMicrotask(() => void subscription.stop({ budgetMs: 0 }))
        },
      },
      onDelivery,
    )
    return subscription
  })
}

/** Ends the subscription when a callback of its subscriber throws. */
function goneAfterThrow(base: Transport): Transport {
  return withSubscribe(base, async (options, onDelivery) => {
    const { promise, resolve } = Promise.withResolvers<Subscription>()
    const subscription = await base.consumer.subscribe(
      {
        ...options,
        onStateChange: (state) => {
          try {
            options.onStateChange?.(state)
          } catch {
            void promise.then((made) => made.stop({ budgetMs: 0 }))
          }
        },
      },
      onDelivery,
    )
    resolve(subscription)
    return subscription
  })
}

/** Accepts in-flight deliveries on pause or stop, so that the broker moves on while they are still being handled. */
function letsGoEarly(base: Transport): Transport {
  return withSubscribe(base, async (options, onDelivery) => {
    const held: Delivery[] = []
    const subscription = await base.consumer.subscribe(options, (delivery) => {
      held.push(delivery)
      onDelivery({ ...delivery, accept: () => delivery.accept().then(() => 'settled') })
    })
    const letGo = (): Promise<unknown> => Promise.all(held.map((delivery) => delivery.accept()))
    return {
      get state() {
        return subscription.state
      },
      pause: () => letGo().then(() => subscription.pause()),
      resume: () => subscription.resume(),
      stop: (budget) => letGo().then(() => subscription.stop(budget)),
    }
  })
}

const idle = (state: SubscriptionState): Subscription => ({
  state,
  pause: () => Promise.resolve(),
  resume: () => Promise.resolve(),
  stop: () => Promise.resolve({ unsettled: 0 }),
})

/** Subscriptions and transports that violate one guarantee each. */
export const brokenSubscriptions: readonly BrokenTransport[] = [
  {
    fault: 'accepts in-flight deliveries on pause or stop',
    breakIt: letsGoEarly,
    noticedBy: [
      'ordering: a consumer that pauses is not overtaken by the next one while it holds deliveries',
      'ordering: a consumer that stops is not overtaken by the next one while it holds deliveries',
    ],
  },
  {
    fault: 'ends with a callback that throws',
    breakIt: goneAfterThrow,
    noticedBy: ['reconnect: callbacks of the subscriber that throw keep nothing from coming'],
  },
  {
    fault: 'does not pause',
    breakIt: (base) => withSubscription(base, () => ({ state: 'paused', pause: () => Promise.resolve() })),
    noticedBy: [
      'pause and resume: nothing is handed out while paused, and everything after',
      'pause and resume: what was pushed ahead before the pause is handed out after it, and not during it',
      'pause and resume: a pause outlives a reconnect',
    ],
  },
  {
    fault: 'resumes only once',
    breakIt: (base) =>
      withSubscription(base, (subscription) => {
        let resumed = 0
        return { resume: () => ((resumed += 1) > 1 ? Promise.resolve() : subscription.resume()) }
      }),
    noticedBy: ['pause and resume: pausing and resuming many times over loses and repeats nothing'],
  },
  {
    fault: 'hands out ten times what it may',
    breakIt: (base) =>
      withSubscribe(base, ({ maxInFlight, ...options }, onDelivery) =>
        base.consumer.subscribe({ ...options, maxInFlight: maxInFlight * 10 }, onDelivery),
      ),
    noticedBy: [
      'in-flight cap: no more than maxInFlight are handed out without settlement, whatever the prefetch',
    ],
  },
  {
    fault: 'takes any number for maxInFlight',
    breakIt: (base) =>
      withSubscribe(base, (options, onDelivery) =>
        base.consumer.subscribe({ ...options, maxInFlight: Math.max(1, options.maxInFlight) }, onDelivery),
      ),
    noticedBy: ['in-flight cap: a subscription without room for a single delivery is refused'],
  },
  {
    fault: 'closes before the work is settled',
    breakIt: (base) =>
      withSubscription(base, (subscription) => ({ stop: () => subscription.stop({ budgetMs: 0 }) })),
    noticedBy: [
      'shutdown with work in flight: what is settled within the budget is settled, and nothing is handed out any more',
      'shutdown with work in flight: what was never handed out reaches another consumer once what was is settled, and not before',
    ],
  },
  {
    fault: 'keeps what it has until the budget is over',
    breakIt: (base) =>
      withSubscription(base, (subscription) => ({
        stop: async ({ budgetMs }) => {
          await later(budgetMs)
          return subscription.stop({ budgetMs: 0 })
        },
      })),
    noticedBy: [
      'shutdown with work in flight: what was pushed ahead and never handed out goes back and reaches another consumer',
    ],
  },
  {
    fault: 'keeps the budget of the first stop call',
    breakIt: (base) =>
      withSubscription(base, (subscription) => {
        let first: ReturnType<Subscription['stop']> | undefined
        // It still stops eventually, so that the test run ends.
        return {
          stop: ({ budgetMs }) => (first ??= subscription.stop({ budgetMs: Math.min(budgetMs, 25_000) })),
        }
      }),
    noticedBy: [
      'shutdown with work in flight: stopping again with less time brings the end forward, and with more does not put it off',
    ],
  },
  {
    fault: 'reports another number each time',
    breakIt: (base) =>
      withSubscription(base, (subscription) => {
        let asked = 0
        return {
          stop: async (options) => {
            await subscription.stop(options)
            return { unsettled: (asked += 1) }
          },
        }
      }),
    noticedBy: ['shutdown with work in flight: stopping twice gives the same report'],
  },
  {
    fault: 'does not report deliveries revoked by a connection loss during the stop',
    breakIt: (base) =>
      withSubscription(base, (subscription) => ({
        stop: async ({ budgetMs }) => {
          const began = performance.now()
          const report = await subscription.stop({ budgetMs })
          return performance.now() - began < budgetMs ? { unsettled: 0 } : report
        },
      })),
    noticedBy: [
      'shutdown with work in flight: deliveries revoked by a connection loss during the stop are reported too',
    ],
  },
  {
    fault: 'ends silently instead of recovering',
    breakIt: goneAfterTrouble,
    noticedBy: [
      'reconnect: an idle subscription consumes again after each of three cuts, and says so',
      'reconnect: a cut while deliveries are held brings them again, and nothing that was settled',
      'cancelled consumer: a consumer cancelled by the broker subscribes again and gets what comes',
    ],
  },
  {
    fault: 'fails without telling anybody',
    breakIt: (base) =>
      withSubscribe(base, (options, onDelivery) =>
        base.consumer.subscribe({ ...options, onFailure: () => undefined }, onDelivery),
      ),
    noticedBy: ['cancelled consumer: a consumer whose source is deleted fails aloud, with the reason'],
  },
  {
    fault: 'subscribes to nothing',
    breakIt: (base) =>
      withSubscribe(base, (options, onDelivery) =>
        base.consumer.subscribe(options, onDelivery).catch(() => idle('consuming')),
      ),
    noticedBy: [
      'missing and closed: subscribing to a source that does not exist rejects, and the transport goes on',
    ],
  },
  {
    fault: 'passes every probe',
    breakIt: (base) => wrapTransport(base, { probe: () => Promise.resolve() }),
    noticedBy: [
      'missing and closed: probing a destination that does not exist rejects, and the transport goes on',
    ],
  },
  {
    fault: 'fails every probe',
    breakIt: (base) => wrapTransport(base, { probe: () => Promise.reject(new Error('not well')) }),
    noticedBy: ['reconnect: a probe fails or succeeds with the broker, and succeeds again after a cut'],
  },
  {
    fault: 'does not close',
    breakIt: (base) => wrapTransport(base, { close: () => Promise.resolve() }),
    noticedBy: ['missing and closed: a closed transport refuses to subscribe and to be probed'],
  },
]
