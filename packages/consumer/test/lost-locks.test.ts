import { expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { bench } from './arrange.ts'

it('does not run a handler concurrently with its own redelivery after lock expiry', async () => {
  const { clock, consumer, order, seen, transport } = bench()
  let isFirst = true
  const locking: Transport = {
    ...transport,
    consumer: {
      subscribe: (request, onDelivery) =>
        transport.consumer.subscribe(request, (delivery) => {
          let isLost = false
          const lose = (): void => {
            isLost = true
            void delivery.returnToQueue()
          }
          if (isFirst) clock.schedule(50, lose)
          isFirst = false
          onDelivery({ ...delivery, isLost: () => isLost })
        }),
    },
  }
  const subject = consumer(() => sleep(clock, 100), { transport: locking, concurrency: 4 })
  order('a')
  await subject.start()
  await clock.advance(1000)
  expect(seen).toHaveLength(1)
  expect(subject.counts()).toMatchObject({ pending_redelivery: 1, acked: 1, inFlight: 0 })
  await subject.stop()
})
