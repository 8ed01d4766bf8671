import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { memoryTransport } from '@litebus/transport-memory'
import { afterStart, bench } from './arrange.ts'

describe('suspension during a store outage', () => {
  it('probes again when a probe hangs', async () => {
    const parts = bench()
    let down = true
    let probes = 0
    parts.before = () => {
      if (down) throw new StoreUnavailableError('down')
    }
    const subject = parts.ingress({
      holdLimitMs: 10_000,
      probe: afterStart(() => (++probes === 1 ? new Promise<never>(() => undefined) : Promise.resolve())),
    })
    parts.order('a')
    await subject.start()
    await parts.clock.advance(11_000)
    expect(subject.state).toBe('suspended')
    down = false
    await parts.clock.advance(120_000)
    expect([probes, subject.state, subject.counts().acked]).toEqual([2, 'consuming', 1])
    await subject.stop()
  })

  it('that follows a handoff suspension ends with neither pause reason left', async () => {
    const parts = bench()
    let down = true
    let publishes = 0
    parts.before = () => {
      if (down) throw new StoreUnavailableError('down')
    }
    const inner = memoryTransport({ broker: parts.broker })
    const publish: typeof inner.publisher.publish = async (messages, options) => {
      if (publishes++ === 0) await sleep(parts.clock, 4000)
      return inner.publisher.publish(messages, options)
    }
    const subject = parts.ingress({
      transport: { ...inner, publisher: { publish } },
      holdLimitMs: 10_000,
      onDiscard: { deadLetter: 'gone' },
      probe: afterStart(() => (down ? Promise.reject(new StoreUnavailableError('down')) : Promise.resolve())),
    })
    parts.put({ messageId: 'poison', headers: {} })
    await subject.start()
    await parts.clock.advance(2000)
    parts.order('a')
    await parts.clock.advance(74_000)
    expect(subject.state).toBe('suspended')
    // No delivery is left that could detect the store's recovery.
    const other = await inner.consumer.subscribe({ source: 'billing', maxInFlight: 100 }, (delivery) => {
      void delivery.accept()
    })
    await parts.clock.advance(10)
    const stopped = other.stop({ budgetMs: 10 })
    await parts.clock.advance(20)
    await stopped
    down = false
    parts.broker.declareQueue({ name: 'gone' })
    await parts.clock.advance(600_000)
    expect([subject.state, subject.pausedBy]).toEqual(['consuming', []])
    parts.order('later')
    await parts.clock.advance(1)
    expect(subject.counts()).toMatchObject({ acked: 1, inFlight: 0 })
    await subject.stop()
  })
})

it('ends even if it began during a resubscribe', async () => {
  const parts = bench()
  let down = true
  parts.before = () => {
    if (down) throw new StoreUnavailableError('down')
  }
  const inner = memoryTransport({ broker: parts.broker })
  let subscriptions = 0
  let fail = (): Promise<void> => Promise.resolve()
  const subscribe: typeof inner.consumer.subscribe = async (request, onDelivery) => {
    // As slow as joining a consumer group.
    if (++subscriptions === 2) await sleep(parts.clock, 30_000)
    const subscription = await inner.consumer.subscribe(request, onDelivery)
    fail = async () => {
      await subscription.stop({ budgetMs: 0 })
      request.onFailure?.(new Error('the group is gone'))
    }
    return subscription
  }
  const subject = parts.ingress({ transport: { ...inner, consumer: { subscribe } }, holdLimitMs: 20_000 })
  parts.order('a')
  await subject.start()
  await parts.clock.advance(1)
  void fail()
  // Another instance takes it, so that no delivery detects the store's recovery.
  await inner.consumer.subscribe({ source: 'billing', maxInFlight: 1 }, () => undefined)
  await parts.clock.advance(25_000)
  down = false
  await parts.clock.advance(60_000)
  parts.order('later')
  await parts.clock.advance(1)
  expect([subject.state, subject.pausedBy, subject.counts().acked]).toEqual(['consuming', [], 1])
  await subject.stop()
})
