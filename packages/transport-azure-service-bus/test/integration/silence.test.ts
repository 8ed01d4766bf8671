import { describe, expect, test } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

/** For thousands of messages on a busy machine. The SDK measures `answerTimeoutMs` in real time. */
const timeoutMs = 100_000

describe('a consumer that would stall', () => {
  test('opens a new link if waiting messages are not delivered, and keeps its held messages', async () => {
    await using arranged = await arrange({}, { watchMs: 200 })
    await arranged.transport.publisher.publish([outbound('held')])
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    arranged.server.faults.stalledBefore = performance.now()
    await arranged.transport.publisher.publish([outbound('waiting')])
    await eventually(
      () => {
        expect(deliveries).toHaveLength(2)
      },
      { expectation: 'what waited' },
    )
    for (const delivery of deliveries) expect(await delivery.accept()).toBe('settled')
    expect(arranged.warnings).toContain('a link of a consumer had stalled and was replaced')
  })

  test('does not warn of a message that another replica holds and later requeues', async () => {
    const warnings: string[] = []
    const replaced = Promise.withResolvers<string>()
    const logger = {
      ...silentLogger,
      debug: replaced.resolve,
      warn: (line: string) => void warnings.push(line),
    }
    await using arranged = await arrange({}, { watchMs: 100, logger })
    await arranged.transport.publisher.publish([outbound('held')])
    const busy = await arranged.receive('q', { maxInFlight: 1 })
    await untilDelivered(busy.deliveries, 1)
    const idle = await arranged.receive('q')
    expect(await replaced.promise).toBe('a consumer is switching to a new link')
    await busy.subscription.pause()
    await busy.deliveries[0]?.returnToQueue()
    await untilDelivered(idle.deliveries, 1)
    expect(warnings).toEqual([])
  })

  test('also detects a waiting message that it peeked earlier and has since requeued', async () => {
    await using arranged = await arrange({}, { watchMs: 100 })
    await arranged.transport.publisher.publish([outbound('returned')])
    const { deliveries } = await arranged.receive('q')
    const { operations } = arranged.server
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    const asked = operations.management
    await eventually(
      () => {
        expect(operations.management).toBeGreaterThan(asked + 2)
      },
      { expectation: 'a look at the queue' },
    )
    arranged.server.faults.stalledBefore = performance.now()
    expect(await deliveries[0]?.returnToQueue()).toBe('settled')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(2)
      },
      { expectation: 'what was given back' },
    )
  })

  test.each(['lock', 'answer'])('keeps receiving after a delivery whose %s was lost', async (lost) => {
    // The service holds locks for a minute; only the transport treats the first one as lost.
    const clock = manualClock()
    const lockDurationMs = 1000
    await using arranged = await arrange(
      { lockDurationMs: 60_000 },
      { clock, lockDurationMs, answerTimeoutMs: timeoutMs },
    )
    const { server, transport } = arranged
    const { deliveries } = await arranged.receive('q', { maxInFlight: 100 }, (delivery) => {
      if (delivery.message.messageId !== 'first') void delivery.accept()
    })
    if (lost === 'lock') server.faults.refuseRenewals = 1000
    else server.faults.loseDispositionAnswers = 1
    await transport.publisher.publish([outbound('first')])
    await untilDelivered(deliveries, 1)
    if (lost === 'lock') await clock.advance(lockDurationMs)
    expect(
      arranged.warnings.includes('the lock of a delivery was lost; the message will be redelivered'),
    ).toBe(lost === 'lock')
    void deliveries[0]?.accept()
    await transport.publisher.publish(Array.from({ length: 2200 }, (_, index) => outbound(String(index))))
    await eventually(
      () => {
        expect(new Set(deliveries.map(({ message }) => message.messageId)).size).toBe(2201)
      },
      { expectation: 'all others', timeoutMs },
    )
    server.cutConnections()
  })

  test('keeps receiving while one delivery is held and thousands are settled', async () => {
    await using arranged = await arrange({}, { clock: manualClock(), answerTimeoutMs: timeoutMs })
    let first = true
    let settled = 0
    const { deliveries } = await arranged.receive('q', { maxInFlight: 100 }, (delivery) => {
      if (first) first = false
      else void delivery.accept().then(() => (settled += 1))
    })
    const batch = Array.from({ length: 5000 }, (_, index) => outbound(`message-${String(index)}`))
    await arranged.transport.publisher.publish(batch)
    await eventually(
      () => {
        expect(settled).toBe(4999)
      },
      { expectation: 'all others to be settled', timeoutMs },
    )
    expect(await deliveries[0]?.accept()).toBe('settled')
    expect(arranged.server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })

  test('retries a deleted entity with backoff, then reports a failure', async () => {
    // With a fixed jitter the number of attempts has a bound, and a stall can only lower it.
    await using arranged = await arrange({}, { missingSourceGraceMs: 1500, random: () => 0.5 })
    const failures: unknown[] = []
    await arranged.receive('q', { onFailure: (error) => failures.push(error) })
    arranged.server.remove('q')
    await eventually(
      () => {
        expect(failures).toHaveLength(1)
      },
      { expectation: 'a failure' },
    )
    // The SDK alone would have asked 30 times.
    expect(arranged.server.operations.missing).toBeLessThan(25)
    expect(failures[0]).toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
  })

  test('notices that the new link is silent too', async () => {
    await using arranged = await arrange({}, { watchMs: 20 })
    arranged.server.faults.stalledBefore = Number.POSITIVE_INFINITY
    await arranged.transport.publisher.publish([outbound('waits')])
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(arranged.warnings.filter((text) => text.includes('new link')).length).toBeGreaterThan(1)
      },
      { expectation: 'two links to be replaced' },
    )
    arranged.server.faults.stalledBefore = performance.now()
    await untilDelivered(deliveries, 1)
  })

  test('notices a message that waits behind scheduled ones', async () => {
    await using arranged = await arrange({}, { watchMs: 50 })
    const { deliveries } = await arranged.receive('q')
    arranged.server.faults.stalledBefore = performance.now()
    await arranged.transport.publisher.publish([outbound('later', { delayMs: 3_600_000 }), outbound('now')])
    await untilDelivered(deliveries, 1)
    expect(deliveries[0]?.message.messageId).toBe('now')
  })

  test('releases the locks of deliveries that its watchdog has revoked', async () => {
    await using arranged = await arrange({}, { watchMs: 50 })
    await arranged.transport.publisher.publish([outbound('held')])
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 1)
    arranged.server.faults.refusePeeks.push('com.microsoft:entity-disabled')
    await untilDelivered(deliveries, 2)
    expect(await Promise.all(deliveries.map((one) => one.accept()))).toEqual(['revoked', 'settled'])
  })

  test('keeps its connection and what it holds while the service is busy', async () => {
    await using arranged = await arrange({}, { watchMs: 50 })
    await arranged.transport.publisher.publish([outbound('held')])
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 1)
    const { refusePeeks } = arranged.server.faults
    refusePeeks.push('com.microsoft:server-busy', 'com.microsoft:server-busy')
    await eventually(
      () => {
        expect(refusePeeks).toEqual([])
      },
      { expectation: 'two looks at the queue' },
    )
    expect(await deliveries[0]?.accept()).toBe('settled')
  })
})
