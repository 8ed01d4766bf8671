import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import type { SqsCalls } from '../src/calls.ts'
import { fakeFifoQueue } from './support/fake-fifo-queue.ts'
import { subscribe } from './support/subscribe.ts'

it('receives again after failures whose pause is longer than a minute', async () => {
  const clock = manualClock()
  const reconnect = { initialDelayMs: 90_000, maxDelayMs: 90_000, jitter: 'none' } as const
  const options = { clock, logger: silentLogger, reconnect }
  const queue = fakeFifoQueue()
  let receives = 0
  const calls: SqsCalls = {
    ...queue,
    receive: (...given) => (++receives <= 2 ? Promise.reject(new Error('down')) : queue.receive(...given)),
  }
  const deliveries: Delivery[] = []
  queue.put('a/1')
  const subscription = await subscribe(calls, (delivery) => deliveries.push(delivery), 1, options)
  for (let minutes = 0; minutes < 20 && deliveries.length === 0; minutes += 1) await clock.advance(60_000)
  expect(deliveries).toHaveLength(1)
  const stopped = subscription.stop({ budgetMs: 0 })
  await clock.advance(1)
  await stopped
})
