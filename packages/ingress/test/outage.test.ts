import { describe, expect, it } from '@jest/globals'
import {
  DuplicateInFlightError,
  idOfDelivery,
  InboxDispatchError,
  InvocationError,
  StoreUnavailableError,
  type Transport,
} from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { createInbox } from '@litebus/inbox'
import { memoryTransport } from '@litebus/transport-memory'
import { afterStart, bench, contractHeaders, orderPlaced } from './arrange.ts'

describe('an outage of the store', () => {
  it.each([
    ['refuses', new InboxDispatchError('no'), { discarded: 1 }],
    ['fails otherwise for', new Error('read EIO'), { returned: 1 }],
  ])('ends once the store %s the held delivery, and intake resumes', async (_name, answer, counts) => {
    const parts = bench()
    const answers: Error[] = [new StoreUnavailableError('down'), answer]
    parts.before = () => {
      const next = answers.shift()
      if (next !== undefined) throw next
    }
    const subject = parts.ingress({ maxInFlightMessages: 1 })
    parts.order('a', 'b')
    await subject.start()
    await parts.clock.advance(60_000)
    expect(subject.pausedBy).toEqual([])
    expect(subject.counts()).toMatchObject({ ...counts, inFlight: 0 })
    expect(parts.broker.count('billing')).toEqual({ ready: 0, unsettled: 0, delayed: 0 })
    await subject.stop()
  })

  it('ends for held deliveries even if the subscription throws on resume', async () => {
    const parts = bench()
    const inner = memoryTransport({ broker: parts.broker })
    const broken = (): never => {
      throw new Error('broken')
    }
    const transport: Transport = {
      ...inner,
      consumer: {
        subscribe: async (request, onDelivery) => {
          const subscription = await inner.consumer.subscribe(request, onDelivery)
          return { ...subscription, pause: broken, resume: broken }
        },
      },
    }
    let down = true
    parts.before = () => {
      if (down) throw new StoreUnavailableError('down')
    }
    const subject = parts.ingress({ transport, batch: { enabled: true, size: 2, maxWaitMs: 10 } })
    parts.order('a', 'b', 'c')
    await subject.start()
    await parts.clock.advance(1000)
    down = false
    await parts.clock.advance(20_000)
    expect(subject.counts()).toMatchObject({ acked: 3, inFlight: 0 })
    await subject.stop()
  })

  it.each([true, false])(
    'with requeueOnFailure %p pauses intake, holds its deliveries, and resumes without any redelivery',
    async (requeueOnFailure) => {
      const parts = bench([{ name: 'billing', deliveryLimit: 3 }])
      let down = true
      parts.before = () => {
        if (down) throw new InvocationError('x', { cause: new StoreUnavailableError('down') })
      }
      const subject = parts.ingress({ requeueOnFailure, maxInFlightMessages: 2, allowLossyLimit: true })
      parts.order('a', 'b', 'c')
      await subject.start()
      await parts.clock.advance(180_000)
      expect([subject.state, subject.pausedBy]).toEqual(['paused', ['store']])
      expect(parts.broker.count('billing')).toEqual({ ready: 1, unsettled: 2, delayed: 0 })
      down = false
      await parts.clock.advance(6000)
      expect(subject.state).toBe('consuming')
      expect(subject.counts()).toMatchObject({ deliveries: 3, acked: 3, returned: 0, discarded: 0 })
      expect(await parts.rows()).toHaveLength(3)
      expect(parts.logged.filter(({ message }) => message.startsWith('store is'))).toHaveLength(2)
      await subject.stop()
    },
  )

  it('is not reported as over when a write still in flight at the hold limit fails', async () => {
    const parts = bench()
    let writes = 0
    parts.before = async ([id]) => {
      if (id === 'b' && ++writes > 1) await sleep(parts.clock, 5000)
      throw new StoreUnavailableError('down')
    }
    const probe = () => Promise.reject(new StoreUnavailableError('down'))
    const subject = parts.ingress({ holdLimitMs: 1000, probe: afterStart(probe) })
    parts.order('a', 'b')
    await subject.start()
    await parts.clock.advance(10_000)
    expect(parts.logged.filter(({ message }) => message.startsWith('store is available'))).toEqual([])
    expect([subject.state, subject.pausedBy]).toEqual(['suspended', ['store']])
    await subject.stop()
  })

  it('does not restart when a write still in flight at the hold limit fails after recovery', async () => {
    const parts = bench([{ name: 'billing', deliveryLimit: 3, deadLetter: 'billing.dead' }])
    let down = true
    parts.before = ([id]) => {
      if (!down) return undefined
      if (id === 'a') throw new StoreUnavailableError('down')
      return new Promise(() => undefined)
    }
    const subject = parts.ingress({ holdLimitMs: 1000, executionBudgetMs: 30_000, batch: { enabled: false } })
    parts.order('a', 'b')
    await subject.start()
    await parts.clock.advance(1100)
    expect(subject.state).toBe('suspended')
    down = false
    await parts.clock.advance(10_000)
    expect([subject.state, subject.counts().acked]).toEqual(['consuming', 2])
    await parts.clock.advance(30_000)
    expect([subject.state, subject.pausedBy]).toEqual(['consuming', []])
    parts.order('c')
    await parts.clock.advance(1000)
    expect(subject.counts()).toMatchObject({ acked: 3, inFlight: 0 })
    await subject.stop()
  })

  it('at the hold limit requeues each delivery once, and resubscribes only after a probe succeeds', async () => {
    const parts = bench([{ name: 'billing', deliveryLimit: 3, deadLetter: 'billing.dead' }])
    let down = true
    let probes = 0
    parts.before = () => {
      if (down) throw new StoreUnavailableError('down')
    }
    const subject = parts.ingress({
      holdLimitMs: 60_000,
      probe: afterStart(() => {
        probes += 1
        return down ? Promise.reject(new StoreUnavailableError('down')) : Promise.resolve()
      }),
    })
    parts.order('a', 'b', 'c')
    await subject.start()
    await parts.clock.advance(30_000)
    parts.order('d')
    await parts.clock.advance(30_100)
    expect(subject.counts()).toMatchObject({ deliveries: 3, returned: 3, inFlight: 0 })
    expect(subject.state).toBe('suspended')
    await parts.clock.advance(600_000)
    expect(subject.counts().deliveries).toBe(3)
    expect(parts.broker.count('billing').ready).toBe(4)
    expect(probes).toBeGreaterThan(10)
    down = false
    await parts.clock.advance(6000)
    expect(subject.state).toBe('consuming')
    expect(subject.counts()).toMatchObject({ deliveries: 7, returned: 3, acked: 4 })
    expect(parts.waiting('billing.dead')).toEqual([])
    await subject.stop()
  })

  it('requeues all held deliveries when the oldest reaches the hold limit', async () => {
    const parts = bench()
    let down = false
    parts.before = () => {
      if (down) throw new StoreUnavailableError('down')
    }
    const subject = parts.ingress({
      holdLimitMs: 60_000,
      probe: afterStart(() => Promise.reject(new Error('down'))),
    })
    const headers = { ...contractHeaders, 'litebus-ordering-key': 'k' }
    await subject.start()
    down = true
    parts.put({ messageId: 'a', headers }, { messageId: 'b', headers }, { messageId: 'c' })
    await parts.clock.advance(60_200)
    expect(subject.counts()).toMatchObject({ deliveries: 3, returned: 3, inFlight: 0 })
    await subject.stop()
  })

  it('measures the hold time of each delivery from its arrival, not from its first write', async () => {
    const parts = bench()
    let down = true
    parts.before = ([id]) => {
      if (down && id === 'a') throw new StoreUnavailableError('down')
      if (id === 'b') throw new StoreUnavailableError('down')
    }
    const subject = parts.ingress({
      holdLimitMs: 60_000,
      probe: afterStart(() => Promise.reject(new Error('down'))),
    })
    const headers = { ...contractHeaders, 'litebus-ordering-key': 'k' }
    parts.put({ messageId: 'a', headers }, { messageId: 'b', headers })
    await subject.start()
    await parts.clock.advance(50_000)
    down = false
    await parts.clock.advance(10_100)
    expect(subject.counts()).toMatchObject({ acked: 1, returned: 1, inFlight: 0 })
    await subject.stop()
  })

  it('includes an accept that hangs, and a row committed late is deduplicated', async () => {
    const parts = bench()
    let stuck = true
    const committed = createInbox({ store: parts.storage.inbox, contracts: [orderPlaced] })
    const subject = parts.ingress({
      executionBudgetMs: 1000,
      inbox: {
        accept: async (contract: never, message: never, options: never) => {
          const receipt = await committed.accept(contract, message, options)
          return stuck ? new Promise<never>(() => undefined) : receipt
        },
        acceptBatch: () => Promise.reject(new Error('unused')),
      } as never,
    })
    parts.order('a')
    await subject.start()
    await parts.clock.advance(1001)
    expect(subject.pausedBy).toEqual(['store'])
    stuck = false
    await parts.clock.advance(6000)
    expect(subject.counts()).toMatchObject({ deliveries: 1, acked: 1 })
    expect(await parts.rows()).toHaveLength(1)
    await subject.stop()
  })

  it('requeues the held deliveries on a stop', async () => {
    const parts = bench()
    parts.before = () => {
      throw new StoreUnavailableError('down')
    }
    const subject = parts.ingress()
    parts.order('a', 'b')
    await subject.start()
    await parts.clock.advance(20_000)
    const stopped = subject.stop()
    await parts.clock.advance(1)
    expect(await stopped).toMatchObject({ outcome: 'graceful', settlements: { deliveries: 2, returned: 2 } })
    expect(parts.broker.count('billing').ready).toBe(2)
  })
})

describe('a duplicate whose first write is uncommitted', () => {
  it('is held until that transaction ends, while other deliveries continue', async () => {
    const parts = bench()
    const subject = parts.ingress()
    const transaction = parts.storage.begin()
    await createInbox({ store: parts.storage.inbox, contracts: [orderPlaced] }).accept(
      orderPlaced,
      { id: '1' },
      { transaction, messageId: idOfDelivery('billing', 'a'), idempotency: { key: 'ingress:billing:a' } },
    )
    parts.order('a', 'b')
    await subject.start()
    await parts.clock.advance(20_000)
    expect(subject.counts()).toMatchObject({ acked: 1, inFlight: 1, returned: 0 })
    expect(subject.state).toBe('consuming')
    transaction.rollback()
    await parts.clock.advance(6000)
    expect(subject.counts()).toMatchObject({ deliveries: 2, acked: 2 })
    expect(await parts.rows()).toHaveLength(2)
    await subject.stop()
  })

  it('is requeued alone at the hold limit, and intake continues', async () => {
    const parts = bench()
    parts.before = ([id]) => {
      if (id === 'a') throw new DuplicateInFlightError('x', [])
    }
    const subject = parts.ingress({ holdLimitMs: 10_000 })
    parts.order('a', 'b')
    await subject.start()
    await parts.clock.advance(10_001)
    expect(subject.counts()).toMatchObject({ acked: 1, returned: 1 })
    expect(subject.state).toBe('consuming')
    await subject.stop()
  })
})
