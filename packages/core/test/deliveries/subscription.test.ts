import { describe, expect, it } from '@jest/globals'
import { TopologyMismatchError, systemClock, type Clock } from '@litebus/core'
import {
  createSubscription,
  type Delivery,
  type ManagedSubscriptionOptions,
  type SubscriptionDriver,
  type SubscriptionState,
} from '@litebus/core/adapter'

/** A clock whose timers the test fires manually: all of them, or those up to a given delay. */
function stoppedClock(): Clock & { fire(upToMs?: number): void } {
  const pending = new Map<() => void, number>()
  return {
    ...systemClock,
    schedule(delayMs, callback) {
      const entry = (): void => {
        pending.delete(entry)
        callback()
      }
      pending.set(entry, delayMs)
      return { cancel: () => pending.delete(entry) }
    },
    fire(upToMs = Number.POSITIVE_INFINITY) {
      for (const [entry, delayMs] of [...pending]) if (delayMs <= upToMs) entry()
    },
  }
}

/** Waits until all work that needs no timer has run. */
const idle = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve)
  })

const never = new Promise<never>(() => undefined)

function open(
  driver: Partial<SubscriptionDriver<string>>,
  options: Partial<ManagedSubscriptionOptions<string>> = {},
) {
  const clock = stoppedClock()
  const calls: string[] = []
  const states: SubscriptionState[] = []
  const failures: unknown[] = []
  const warnings: string[] = []
  const deliveries: Delivery[] = []
  const settled = () => Promise.resolve('settled' as const)
  const subscription = createSubscription<string>({
    request: {
      source: 'orders',
      maxInFlight: 1,
      onStateChange: (state) => states.push(state),
      onFailure: (error) => failures.push(error),
    },
    onDelivery: (delivery) => deliveries.push(delivery),
    clock,
    random: () => 0,
    logger: {
      debug: () => undefined,
      info: () => undefined,
      warn: (line) => warnings.push(line),
      error: () => undefined,
    },
    ...options,
    driver: {
      accept: settled,
      returnToQueue: settled,
      discard: settled,
      giveBack: (refs) => calls.push(`give back ${refs.join(' ')}`),
      ...driver,
      attach(signal) {
        calls.push('attach')
        return driver.attach?.(signal)
      },
      detach() {
        calls.push('detach')
        return driver.detach?.()
      },
      close() {
        calls.push('close')
        return driver.close?.()
      },
    },
  })
  const add = (...ids: readonly string[]): void => {
    for (const messageId of ids) {
      const message = { destination: 'orders', messageId, body: new Uint8Array(), headers: {} }
      subscription.add(messageId, { redelivered: false, message })
    }
  }
  return { subscription, clock, calls, states, failures, warnings, deliveries, add }
}

describe('a subscription', () => {
  it('aborts an attach attempt that times out, and retries', async () => {
    const signals: AbortSignal[] = []
    const { subscription, clock, states, warnings } = open({
      attach: (signal) => (signals.push(signal) === 2 ? never : undefined),
    })
    await subscription.start()
    subscription.lost()
    await idle()
    expect(states).toEqual(['consuming', 'recovering'])
    clock.fire()
    await idle()
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, true])
    expect(warnings).toEqual(['a consumer cannot subscribe; trying again'])
    clock.fire()
    await idle()
    expect(signals).toHaveLength(3)
    expect(subscription.state).toBe('consuming')
  })

  it('fails to start if the first attach times out, naming the source and the timeout', async () => {
    const { subscription, clock, calls } = open({ attach: () => never }, { attachTimeoutMs: 700 })
    const starting = subscription.start()
    await idle()
    clock.fire()
    await expect(starting).rejects.toThrow(/orders.*700 ms/u)
    await expect(starting).rejects.toHaveProperty('code', 'TRANSPORT_UNAVAILABLE')
    expect(calls).toEqual(['attach', 'close'])
    expect(subscription.ended.aborted).toBe(true)
  })

  it('abandons an attach attempt when its connection is lost, and attaches on the next connection', async () => {
    const connections = [new AbortController(), new AbortController(), new AbortController()]
    let connected = 0
    let attached = 0
    const { subscription, clock, warnings } = open({
      connect: () => connections[connected++]?.signal ?? never,
      attach: () => ((attached += 1) === 2 ? never : undefined),
    })
    await subscription.start()
    subscription.lost()
    await idle()
    connections[1]?.abort()
    await idle()
    clock.fire(1000)
    await idle()
    expect([connected, attached, subscription.state]).toEqual([3, 3, 'consuming'])
    expect(warnings).toEqual([])
  })

  it.each(['lost', 'cancelled'] as const)(
    'reattaches if it was %s during an attach, and never attaches concurrently',
    async (event) => {
      const answers: (() => void)[] = []
      const { subscription, clock } = open({
        attach: () =>
          new Promise((resolve) => {
            answers.push(resolve)
          }),
      })
      const starting = subscription.start()
      await idle()
      subscription[event]()
      await idle()
      expect(answers).toHaveLength(1)
      answers[0]?.()
      await starting
      clock.fire(1000)
      await idle()
      expect([answers.length, subscription.state]).toEqual([2, 'recovering'])
      answers[1]?.()
      await idle()
      expect(subscription.state).toBe('consuming')
    },
  )

  it('closes an attachment that completes after the stop', async () => {
    const late = Promise.withResolvers<undefined>()
    let attempts = 0
    const { subscription, calls } = open({ attach: () => ((attempts += 1) === 2 ? late.promise : undefined) })
    await subscription.start()
    subscription.lost()
    await idle()
    await subscription.stop({ budgetMs: 0 })
    calls.length = 0
    late.resolve(undefined)
    await idle()
    expect(calls).toEqual(['detach', 'close'])
  })

  it('dispatches nothing after a stop request, and returns buffered deliveries', async () => {
    const detaching = Promise.withResolvers<undefined>()
    const { subscription, calls, deliveries, add } = open({ detach: () => detaching.promise })
    await subscription.start()
    add('1', '2')
    const stopping = subscription.stop({ budgetMs: 1000 })
    await deliveries[0]?.accept()
    detaching.resolve(undefined)
    expect(await stopping).toEqual({ unsettled: 0 })
    expect(deliveries).toHaveLength(1)
    expect(calls).toEqual(['attach', 'detach', 'give back 2', 'close'])
  })

  it('stays attached during a pause and a stop with keepsAttachedWhilePaused', async () => {
    const { subscription, calls, states } = open({}, { keepsAttachedWhilePaused: true })
    await subscription.start()
    await subscription.pause()
    await subscription.resume()
    await subscription.stop({ budgetMs: 0 })
    expect(calls).toEqual(['attach', 'close'])
    expect(states).toEqual(['consuming', 'paused', 'consuming', 'stopped'])
  })

  it('does not reattach a client that recovers by itself', async () => {
    const { subscription, calls, states } = open(
      {},
      { recoversByItself: true, keepsAttachedWhilePaused: true },
    )
    await subscription.start()
    subscription.lost()
    subscription.recovered()
    await subscription.pause()
    subscription.lost()
    await subscription.resume()
    subscription.recovered()
    expect(calls).toEqual(['attach'])
    expect(states).toEqual(['consuming', 'recovering', 'consuming', 'paused', 'recovering', 'consuming'])
  })

  it('retries or fails depending on whether the adapter classifies the error as final', async () => {
    const refused = new TopologyMismatchError('no permission')
    let final = false
    let isRefused = false
    const { subscription, clock, failures } = open({
      attach() {
        if (isRefused) throw refused
      },
      explain: () => ({ error: refused, missing: false, final }),
    })
    await subscription.start()
    isRefused = true
    subscription.lost()
    await idle()
    expect(subscription.state).toBe('recovering')
    final = true
    clock.fire(1000)
    await idle()
    expect([subscription.state, failures]).toEqual(['failed', [refused]])
  })
})

it('refuses misspelt and out-of-range options of an adapter', () => {
  const options = { watchMs: 0, atachTimeoutMs: 1 }
  expect(() => open({}, options)).toThrow(/atachTimeoutMs/)
  expect(() => open({}, { watchMs: 0 })).toThrow(
    'expected watchMs to be milliseconds from 1 to 2147483647, found 0',
  )
})

it('completes a partial reconnect option with defaults that do not shorten it', async () => {
  let attempts = 0
  const { subscription, clock } = open(
    { attach: () => ((attempts += 1) === 2 ? Promise.reject(new Error('refused')) : undefined) },
    { reconnect: { initialDelayMs: 200_000, jitter: 'none' } },
  )
  await subscription.start()
  subscription.lost()
  await idle()
  expect(attempts).toBe(2)
  clock.fire(200_000)
  await idle()
  expect(attempts).toBe(3)
})
