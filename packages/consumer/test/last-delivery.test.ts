import { expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import { bench, done } from './arrange.ts'

it.each([
  [9, { returned: 1, acked: 0 }],
  [10, { returned: 0, acked: 1 }],
])(
  'during a stop, handles a waiting suspect only on its last delivery: delivery %d of 10',
  async (deliveryCount, expected) => {
    const { clock, consumer, order, transport } = bench()
    const limited: Transport = {
      ...transport,
      capabilitiesOf: (name) => ({
        ...transport.capabilitiesOf(name),
        deliveryLimit: 9,
        parksBeyondLimit: true,
      }),
      consumer: {
        subscribe: (request, take) =>
          transport.consumer.subscribe(request, (delivery) => {
            take({ ...delivery, deliveryCount })
          }),
      },
    }
    const subject = consumer(done, { transport: limited, concurrency: 2 })
    order('a')
    await subject.start()
    await clock.advance(1)
    const stopped = subject.stop()
    await clock.advance(1000)
    expect((await stopped).settlements).toMatchObject(expected)
  },
)
