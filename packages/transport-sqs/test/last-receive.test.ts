import { describe, expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import type { SqsCalls } from '../src/calls.ts'
import { fakeFifoQueue } from './support/fake-fifo-queue.ts'
import { subscribe } from './support/subscribe.ts'
import { until } from '../../../integration-tests/support/services/eventually.ts'

/** A subscription that acks every delivery, with one long poll pending. */
async function polling(maxReceiveCount: number) {
  const queue = fakeFifoQueue(maxReceiveCount)
  const polls: number[] = []
  const handled: unknown[] = []
  const warnings: unknown[] = []
  const calls: SqsCalls = {
    ...queue,
    receive(url, request) {
      polls.push(request.waitMs)
      return queue.receive(url, request)
    },
  }
  const subscription = await subscribe(
    calls,
    (delivery) => {
      handled.push(delivery.deliveryId)
      void delivery.accept()
    },
    10,
    { logger: { ...silentLogger, warn: (_, fields) => void warnings.push(fields) } },
  )
  await until(() => polls.length === 1, { expectation: 'a poll' })
  return { queue, polls, handled, warnings, subscription }
}

describe('messages that a pending poll receives during a stop', () => {
  it('are handled in order if this is their last receive', async () => {
    const { queue, polls, handled, warnings, subscription } = await polling(1)
    const stopped = subscription.stop({ budgetMs: 60_000 })
    queue.put('a/1', 'a/2', 'b/1', 'a/3')
    expect(await stopped).toEqual({ unsettled: 0 })
    expect(handled).toEqual(['a/1', 'b/1', 'a/2', 'a/3'])
    expect([queue.left, queue.hidden, warnings, polls]).toEqual([[], [], [], [2000]])
  })

  it('are requeued if they have receives left, and the stop does not wait', async () => {
    const { queue, polls, handled, warnings, subscription } = await polling(2)
    await subscription.stop({ budgetMs: 600_000 })
    queue.put('a/1')
    await until(() => queue.hidden.length === 1, { expectation: 'the requeue' })
    expect([handled, warnings, polls]).toEqual([[], [], [20_000]])
  })

  it.each(['paused', 'out of time'])('are requeued with a warning if the subscription is %s', async (why) => {
    const { queue, handled, warnings, subscription } = await polling(1)
    if (why === 'paused') await subscription.pause()
    await subscription.stop({ budgetMs: why === 'paused' ? 600_000 : 1 })
    queue.put('a/1', 'a/2')
    await until(() => queue.hidden.length === 2, { expectation: 'the requeues' })
    expect(handled).toEqual([])
    expect(warnings).toMatchObject([{ count: 2 }])
  })
})
