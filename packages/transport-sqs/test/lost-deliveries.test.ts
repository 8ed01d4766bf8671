import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import type { SqsCalls } from '../src/calls.ts'
import { fakeFifoQueue } from './support/fake-fifo-queue.ts'
import { subscribe } from './support/subscribe.ts'

it.each(['refused', 'unanswered'])('reports a delivery as lost if its extensions are %s', async (fault) => {
  const clock = manualClock()
  const options = { clock, logger: silentLogger, visibilityTimeoutMs: 30_000 }
  const queue = fakeFifoQueue()
  let isExtended = true
  const calls: SqsCalls = {
    ...queue,
    hide() {
      if (isExtended) return Promise.resolve({ Successful: [{ Id: '0' }] })
      const refusal = { Id: '0', Code: 'ReceiptHandleIsInvalid', SenderFault: true }
      return fault === 'refused' ? Promise.resolve({ Failed: [refusal] }) : Promise.reject(new Error('down'))
    },
  }
  const deliveries: Delivery[] = []
  queue.put('a/1')
  const subscription = await subscribe(calls, (delivery) => deliveries.push(delivery), 1, options)
  while (deliveries.length === 0) await clock.advance(1)
  await clock.advance(120_000)
  expect(deliveries[0]?.isLost?.()).toBe(false)
  isExtended = false
  await clock.advance(fault === 'refused' ? 15_000 : 30_000)
  expect(deliveries[0]?.isLost?.()).toBe(true)
  const stopped = subscription.stop({ budgetMs: 0 })
  await clock.advance(1)
  await stopped
})
