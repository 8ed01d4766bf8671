import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { systemClock, TransportUnavailableError } from '@litebus/core'
import { hopHeaders } from '@litebus/core/adapter'
import { memoryTransport } from '@litebus/transport-memory'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

it('redrives to the origin queue in another account, not to the local queue of the same name', async () => {
  const { broker, park, ready, redrive } = bench()
  const url = 'https://sqs.example/111122223333/orders'
  broker.declareQueue({ name: url })
  await park(1, { [hopHeaders.originDestination]: url })
  const tool = redrive()
  await tool.execute(await tool.plan(), { approval: approval(), watchMs: 0 })
  expect([ready(url), ready('orders')]).toEqual([1, 0])
})

it('does not treat a place as empty if its subscription failed during the read', async () => {
  const { broker, park, redrive } = bench()
  await park(1)
  const memory = memoryTransport({ broker })
  const consumer: typeof memory.consumer = {
    // As happens on a Kafka record batch whose codec the client lacks.
    subscribe(request) {
      systemClock.schedule(0, () => request.onFailure?.(new Error('expected a codec')))
      return memory.consumer.subscribe({ ...request, source: 'elsewhere' }, () => undefined)
    },
  }
  const tool = redrive({ places: [brokerPlace({ transport: { ...memory, consumer }, source, quietMs: 20 })] })
  expect(await tool.groups()).toMatchObject({ unread: [source], notes: [`${source}: expected a codec`] })
  await expect(tool.plan()).rejects.toThrow('expected a codec')
})

it('does not treat a place as empty if its broker stopped responding during the read', async () => {
  const { park, redrive, transport } = bench()
  await park(1)
  const silent: typeof transport = {
    ...transport,
    consumer: { subscribe: (request) => transport.consumer.subscribe(request, () => undefined) },
    probe: () => Promise.reject(new TransportUnavailableError('the broker does not answer')),
  }
  const tool = redrive({ places: [brokerPlace({ transport: silent, source, quietMs: 20 })] })
  expect(await tool.groups()).toMatchObject({ unread: [source] })
  await expect(tool.plan()).rejects.toThrow('the broker does not answer')
})

it('ends if the broker never responds to an ack, as when Kafka accepts no commits', async () => {
  const clock = manualClock()
  const { park, redrive, transport } = bench(clock)
  await park(1)
  const consumer: typeof transport.consumer = {
    subscribe: (request, onDelivery) =>
      transport.consumer.subscribe(request, (delivery) => {
        onDelivery({ ...delivery, accept: () => new Promise(() => undefined) })
      }),
  }
  const place = brokerPlace({ transport: { ...transport, consumer }, source, principal: 'operator', clock })
  const tool = redrive({ places: [place], clock })
  let kept: unknown
  void tool
    .plan()
    .then((plan) =>
      tool.execute(plan, { approval: approval({ expiresAt: new Date(clock.now() + 600_000) }) }),
    )
    .then(({ groups }) => (kept = groups[0]?.kept))
  await clock.advance(120_000)
  expect(kept).toEqual({ SETTLEMENT_UNKNOWN: 1 })
})
