import { describe, expect, it } from '@jest/globals'
import { bench, contractHeaders, done } from './arrange.ts'

const newer = { ...contractHeaders, 'litebus-contract-version': '2' }

describe('a version that is newer than any that has a handler', () => {
  it('waits for its deployment without spending an attempt, and is no dead letter', async () => {
    const { broker, clock, consumer, seen, transport, waiting } = bench()
    const subject = consumer(done)
    const sent = { destination: 'orders', body: new TextEncoder().encode('{"id":"1"}') }
    await transport.publisher.publish([
      { ...sent, messageId: 'early', headers: { ...newer, 'litebus-ordering-key': 'k' } },
      { ...sent, messageId: 'good', headers: contractHeaders },
    ])
    await subject.start()
    await clock.advance(5000)
    expect(seen.map(({ context }) => context.messageId)).toEqual(['good'])
    await clock.advance(36_000_000)
    expect([subject.counts().acked_dead_letter, waiting('orders.dead').length]).toEqual([0, 0])
    const { ready, unsettled, delayed } = broker.count('orders')
    expect(ready + unsettled + delayed).toBe(1)
    await subject.stop()
  })

  it('is handled at its first attempt once it is known', async () => {
    const { clock, consumer, put, seen } = bench()
    const before = consumer(done)
    put({ messageId: 'early', headers: newer })
    await before.start()
    await clock.advance(30_000)
    await before.stop()
    expect(seen).toEqual([])
    const attempts: number[] = []
    const handler = {
      contract: { name: 'order-placed', version: 2 },
      handle: (_: unknown, { attempt }: { readonly attempt: number }) => void attempts.push(attempt),
    }
    const after = consumer(done, { handlers: [handler] })
    await after.start()
    await clock.advance(60_000)
    expect([attempts, after.counts().acked]).toEqual([[1], 1])
    await after.stop()
  })

  it('keeps its position on an ordered source, however late the deployment is', async () => {
    const { clock, consumer, put, seen, waiting } = bench([{ name: 'orders', ordered: true }])
    const before = consumer(done)
    put({ messageId: 'early', headers: newer, orderingKey: 'k' }, { messageId: 'later', orderingKey: 'k' })
    await before.start()
    await clock.advance(48 * 3_600_000)
    await before.stop()
    const handled: string[] = []
    const handlers = [1, 2].map((version) => ({
      contract: { name: 'order-placed', version },
      handle: (_: unknown, { messageId }: { readonly messageId: string }) => void handled.push(messageId),
    }))
    const after = consumer(done, { handlers })
    await after.start()
    await clock.advance(60_000)
    expect([seen, handled, waiting('orders.dead')]).toEqual([[], ['early', 'later'], []])
    await after.stop()
  })

  it('is republished with an error in the log if its ordered source would delete it', async () => {
    const { clock, consumer, logged, put, seen } = bench([
      { name: 'orders', ordered: true, deliveryLimit: 0 },
    ])
    const subject = consumer(done, { allowLossyLimit: true })
    put({ messageId: 'early', headers: newer, orderingKey: 'k' })
    await subject.start()
    await clock.advance(10_000)
    await subject.stop()
    expect(seen).toEqual([])
    expect(logged.find(({ message }) => message.includes('overtake'))).toMatchObject({
      fields: { source: 'orders', messageId: 'early' },
    })
  })

  it('does not use up its last run while an upcaster is missing', async () => {
    const { clock, consumer, put, transport, waiting } = bench([{ name: 'orders', ordered: true }])
    const marked = new Set<string>()
    const marks = {
      set: (name: string) =>
        Promise.resolve(marked.has(name) ? ('found' as const) : (marked.add(name), 'set' as const)),
      clear: (name: string) => Promise.resolve(void marked.delete(name)),
    }
    const capabilitiesOf = (name: string) => ({ ...transport.capabilitiesOf(name), maxHoldMs: 60_000 })
    const subject = consumer(done, {
      transport: { ...transport, capabilitiesOf, runMarksOf: () => marks },
      handlers: [
        { contract: { name: 'order-placed', version: 3, upcast: { 2: (old) => old } }, handle: done },
      ],
      maxDeliveries: 2,
    })
    put({ messageId: 'early', orderingKey: 'k' })
    await subject.start()
    await clock.advance(600_000)
    expect(subject.counts().returned).toBeGreaterThan(5)
    expect(waiting('orders.dead')).toEqual([])
    await subject.stop()
  })

  it('is held before its last deliveries where the consumer may not publish to its source', async () => {
    const { broker, clock, consumer, put, transport, waiting } = bench([
      { name: 'orders', deliveryLimit: 4, deadLetter: 'orders.dead' },
    ])
    const refused = {
      status: 'rejected',
      failure: { category: 'AUTHORIZATION', code: 'UNAUTHORIZED' },
    } as const
    const publisher = { publish: () => Promise.resolve([refused]) }
    const subject = consumer(done, { transport: { ...transport, publisher } })
    put({ messageId: 'early', headers: newer })
    await subject.start()
    await clock.advance(50 * 60_000)
    expect([waiting('orders.dead').length, broker.count('orders').unsettled]).toEqual([0, 1])
    await subject.stop()
  })
})
