import { expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createConsumer } from '../src/index.ts'

it.each([
  [1, {}],
  [91, { concurrency: 10 }],
  [200, { concurrency: 200 }],
  [10, { concurrency: 10, prefetch: 10 }],
])(
  'a consumer prefetches %i with %p if the broker hands out runs of ten per key',
  async (prefetch, options) => {
    await using inner = memoryTransport({
      broker: memoryBroker({ queues: [{ name: 'q' }, { name: 'dead' }] }),
    })
    const subscribe = jest.fn(inner.consumer.subscribe.bind(inner.consumer))
    await using consumer = createConsumer({
      transport: {
        ...inner,
        consumer: { subscribe },
        capabilitiesOf: (name) => ({ ...inner.capabilitiesOf(name), keyRunLength: 10 }),
      },
      source: 'q',
      handlers: [
        defineHandler({ contract: defineContract({ name: 'a', version: 1 }), handle: () => undefined }),
      ],
      retry: { deadLetterDestination: 'dead' },
      ...options,
    })
    await consumer.start()
    expect(subscribe.mock.calls[0]?.[0]).toMatchObject({ prefetch })
  },
)
