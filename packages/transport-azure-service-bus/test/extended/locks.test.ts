import { describe, expect, test } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { passTimeWithRenewals } from '../../../../integration-tests/support/services/servicebus/pass-time.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

const lockDurationMs = 10_000
const declared = { lockDurationMs }

/** A server and a transport on one manual clock. */
async function arrangeLocks(
  queue: Parameters<typeof arrange>[0] & { readonly lockDurationMs: number },
  options: Parameters<typeof arrange>[1] = {},
) {
  const clock = manualClock()
  const arranged = await arrange(queue, { ...options, clock })
  const source = { clock, server: arranged.server, source: 'q', lockDurationMs: queue.lockDurationMs }
  const passLocks = (count: number) => passTimeWithRenewals(source, count * queue.lockDurationMs)
  return { ...arranged, clock, passLocks }
}

describe('locks', () => {
  test('are renewed while held, for messages without an id and for two with the same one', async () => {
    await using arranged = await arrangeLocks(declared, declared)
    const { client, server } = arranged
    await client
      .createSender('q')
      .sendMessages([{ body: 1 }, { body: 2, messageId: 'same' }, { body: 3, messageId: 'same' }])
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(3)
      },
      { expectation: 'three deliveries' },
    )
    await arranged.passLocks(2.5)
    expect(deliveries).toHaveLength(3)
    const ids = new Set(deliveries.map(({ deliveryId }) => deliveryId))
    expect(ids.size).toBe(2)
    for (const delivery of deliveries) expect(await delivery.accept()).toBe('settled')
    expect(server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })

  test('of a session are renewed while one of its messages is held', async () => {
    await using arranged = await arrangeLocks(
      { ...declared, requiresSession: true },
      { ...declared, sessionIdleMs: 50, entities: [{ name: 'q', sessions: true }] },
    )
    await arranged.transport.publisher.publish([outbound('held', { orderingKey: 'key' })])
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    await arranged.passLocks(2.5)
    expect(await deliveries[0]?.accept()).toBe('settled')
    expect(arranged.server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })

  test('of a session are renewed in time where they are shorter than was declared', async () => {
    const shortestMs = 5000
    await using arranged = await arrangeLocks(
      { requiresSession: true, lockDurationMs: shortestMs },
      { entities: [{ name: 'q', sessions: true }] },
    )
    await arranged.transport.publisher.publish([outbound('held', { orderingKey: 'key' })])
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    await arranged.passLocks(1.5)
    expect(await deliveries[0]?.accept()).toBe('settled')
    expect(deliveries).toHaveLength(1)
  })

  test('that are lost prevent settlement, are logged, and cause a redelivery', async () => {
    await using arranged = await arrangeLocks(declared, declared)
    const { deliveries } = await arranged.receive('q')
    await arranged.transport.publisher.publish([outbound('lost')])
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    arranged.server.faults.refuseRenewals = 1000
    await arranged.clock.advance(lockDurationMs)
    await eventually(
      () => {
        expect(deliveries).toHaveLength(2)
      },
      { expectation: 'the message again' },
    )
    await eventually(
      () => {
        expect(arranged.warnings).toContain(
          'the lock of a delivery was lost; the message will be redelivered',
        )
      },
      { expectation: 'the loss to be told' },
    )
    arranged.server.faults.refuseRenewals = 0
    expect(deliveries.slice(0, 2).map((delivery) => delivery.isLost?.())).toEqual([true, false])
    const before = arranged.server.operations.dispositions
    expect(await deliveries[0]?.accept()).toBe('revoked')
    expect(arranged.server.operations.dispositions).toBe(before)
    expect(deliveries[1]?.redelivered).toBe(true)
    expect(await deliveries[1]?.accept()).toBe('settled')
  })

  test('whose loss is detected only at settlement are logged too', async () => {
    await using arranged = await arrangeLocks({ lockDurationMs: 600 })
    const { deliveries } = await arranged.receive('q', {}, (delivery) => {
      if (delivery.redelivered) void delivery.accept()
    })
    await arranged.transport.publisher.publish([outbound('lost')])
    await untilDelivered(deliveries, 1)
    await arranged.clock.advance(600)
    await untilDelivered(deliveries, 2)
    expect(await deliveries[0]?.accept()).toBe('revoked')
    expect(arranged.warnings).toEqual(['the lock of a delivery was lost; the message will be redelivered'])
  })
})

describe('a pause that the service is slow to confirm', () => {
  test('keeps the locks of what is held', async () => {
    await using arranged = await arrangeLocks(declared)
    await arranged.transport.publisher.publish([outbound('first'), outbound('second')])
    const { deliveries, subscription } = await arranged.receive('q')
    await untilDelivered(deliveries, 2)
    // The SDK waits for 200 ms, then closes the link, losing its held messages.
    arranged.server.faults.drainDelayMs = 400
    await subscription.pause()
    expect(arranged.server.counts('q')).toEqual({ ready: 0, locked: 2, scheduled: 0 })
    expect(await Promise.all(deliveries.map((delivery) => delivery.accept()))).toEqual(['settled', 'settled'])
    await subscription.resume()
    await arranged.transport.publisher.publish([outbound('later')])
    await untilDelivered(deliveries, 3)
    expect(deliveries.map(({ deliveryCount }) => deliveryCount)).toEqual([1, 1, 1])
  })
})
