import { describe, expect, it } from '@jest/globals'
import { defineContract } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { memoryTransport } from '@litebus/transport-memory'
import { bench, contractHeaders, orderPlaced, type Bench } from './arrange.ts'

const newer = { ...contractHeaders, 'litebus-contract-version': '2' }
const second = defineContract({ name: 'order-placed', version: 2 })
const hourMs = 3_600_000

/** The same service after its deployment, which knows both versions. */
const deployed = (parts: Bench) => {
  const contracts = [orderPlaced, second]
  return parts.ingress({ contracts, inbox: createInbox({ store: parts.storage.inbox, contracts }) })
}

describe('a contract version newer than any known version', () => {
  it.each([true, false])(
    'is requeued with a growing delay until it is deployed, with requeueOnFailure %p',
    async (requeueOnFailure) => {
      const parts = bench()
      const subject = parts.ingress({ requeueOnFailure })
      parts.put({ messageId: 'early', headers: newer })
      await subject.start()
      await parts.clock.advance(10_000)
      const soon = subject.counts().returned
      expect(soon).toBeGreaterThan(1)
      await parts.clock.advance(hourMs)
      expect(subject.counts()).toMatchObject({ discarded: 0, acked: 0 })
      expect(subject.counts().returned).toBeLessThan(30)
      expect(parts.logged.filter(({ fields }) => fields.contract === 'order-placed')[0]).toMatchObject({
        level: 'warn',
        fields: { source: 'billing', code: 'CONTRACT_NOT_REGISTERED' },
      })
      const stopped = subject.stop()
      await parts.clock.advance(1)
      await stopped
      const next = deployed(parts)
      await next.start()
      await parts.clock.advance(hourMs)
      expect(await parts.rows()).toMatchObject([{ message: { contractVersion: 2 } }])
      await next.stop()
    },
  )

  it('is held when near the delivery limit of its source, and is never lost to that limit', async () => {
    const parts = bench([{ name: 'billing', deliveryLimit: 4, deadLetter: 'billing.dead' }])
    const subject = parts.ingress({ holdLimitMs: 1_200_000 })
    parts.put({ messageId: 'early', headers: { ...newer, 'litebus-ordering-key': 'k' } })
    await subject.start()
    await parts.clock.advance(60_000)
    expect([subject.counts().returned, parts.broker.count('billing').unsettled]).toEqual([2, 1])
    await parts.clock.advance(10 * hourMs)
    expect(parts.waiting('billing.dead')).toEqual([])
    const { ready, unsettled, delayed } = parts.broker.count('billing')
    expect(ready + unsettled + delayed).toBe(1)
    await subject.stop()
  })

  it.each([
    { delayedDelivery: true, most: 160 },
    // Two at a time, and a second each.
    { delayedDelivery: false, most: 40 },
  ])(
    'does not block other messages or cause a tight redelivery loop, with delayedDelivery $delayedDelivery',
    async ({ delayedDelivery, most }) => {
      const parts = bench([{ name: 'billing', deliveryLimit: 2, deadLetter: 'billing.dead' }])
      const broker = memoryTransport({ broker: parts.broker })
      const capabilitiesOf: typeof broker.capabilitiesOf = (name) => ({
        ...broker.capabilitiesOf(name),
        delayedDelivery,
      })
      const transport = { ...broker, capabilitiesOf }
      const subject = parts.ingress({ transport, maxInFlightMessages: 4, holdLimitMs: 1_200_000 })
      const body = new TextEncoder().encode('{"id":"1"}')
      const sent = (messageId: string, headers: typeof contractHeaders) =>
        ({ destination: 'billing', messageId, headers, body }) as const
      const early = Array.from({ length: 20 }, (_, n) => sent(`early${String(n)}`, newer))
      await broker.publisher.publish([...early, sent('good', contractHeaders)])
      await subject.start()
      await parts.clock.advance(15_000)
      expect((await parts.rows()).map(({ message }) => message.sourceId)).toEqual(['good'])
      expect(subject.counts().deliveries).toBeLessThan(most)
      const { ready, unsettled, delayed } = parts.broker.count('billing')
      expect([ready + unsettled + delayed, subject.counts().discarded]).toEqual([20, 0])
      await subject.stop()
    },
  )

  it('is no longer held once its connection is lost, since it is redelivered', async () => {
    const parts = bench([{ name: 'billing', deliveryLimit: 2, deadLetter: 'billing.dead' }])
    const subject = parts.ingress({ holdLimitMs: Number.POSITIVE_INFINITY })
    parts.put({ messageId: 'early', headers: newer })
    await subject.start()
    await parts.clock.advance(1000)
    parts.broker.faults.dropConnections()
    await parts.clock.advance(10_000)
    expect(subject.counts()).toMatchObject({ deliveries: 2, pending_redelivery: 1, inFlight: 1 })
    await subject.stop()
  })

  it('differs from an unknown contract, which is still discarded', async () => {
    const parts = bench()
    const subject = parts.ingress()
    parts.put({ messageId: 'a', headers: { ...contractHeaders, 'litebus-contract-name': 'other' } })
    await subject.start()
    await parts.clock.advance(1)
    expect(subject.counts()).toMatchObject({ discarded: 1 })
    await subject.stop()
  })
})
