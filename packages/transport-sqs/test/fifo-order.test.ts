import { describe, expect, it } from '@jest/globals'
import type { Delivery } from '@litebus/core/adapter'
import { fakeFifoQueue } from './support/fake-fifo-queue.ts'
import { subscribe } from './support/subscribe.ts'
import { until } from '../../../integration-tests/support/services/eventually.ts'

function nameOf({ deliveryId = '' }: Delivery): string {
  return deliveryId
}

describe('several messages of a group in one receive', () => {
  it('are handed out one at a time, beside those of other groups', async () => {
    const queue = fakeFifoQueue()
    queue.put('a/1', 'a/2', 'b/1', 'a/3')
    const deliveries: Delivery[] = []
    const subscription = await subscribe(queue, (delivery) => deliveries.push(delivery))
    await until(() => deliveries.length === 2, { expectation: 'deliveries' })
    expect(deliveries.map(nameOf)).toEqual(['a/1', 'b/1'])
    for (const count of [3, 4]) {
      await deliveries.find((one) => nameOf(one) === `a/${String(count - 2)}`)?.accept()
      await until(() => deliveries.length === count, { expectation: 'deliveries' })
    }
    expect(deliveries.map(nameOf)).toEqual(['a/1', 'b/1', 'a/2', 'a/3'])
    await subscription.stop({ budgetMs: 0 })
  })

  it('are requeued together, the first one last and with its delay', async () => {
    const queue = fakeFifoQueue()
    queue.put('a/1', 'a/2', 'a/3')
    const deliveries: Delivery[] = []
    const subscription = await subscribe(queue, (delivery) => deliveries.push(delivery))
    await until(() => deliveries.length === 1, { expectation: 'deliveries' })
    await deliveries[0]?.returnToQueue({ delayMs: 1500 })
    expect(queue.hidden).toEqual([
      { id: 'a/2', seconds: 0 },
      { id: 'a/3', seconds: 0 },
      { id: 'a/1', seconds: 2 },
    ])
    await until(() => deliveries.length === 2, { expectation: 'deliveries' })
    expect(deliveries.map(nameOf)).toEqual(['a/1', 'a/1'])
    await subscription.stop({ budgetMs: 0 })
  })

  it('do not overtake one that is requeued synchronously on delivery', async () => {
    const queue = fakeFifoQueue()
    queue.put('a/1', 'a/2')
    const handled: string[] = []
    const subscription = await subscribe(queue, (delivery) => {
      void (handled.push(nameOf(delivery)) === 1 ? delivery.returnToQueue() : delivery.accept())
    })
    await until(() => queue.left.length === 0, { expectation: 'an empty queue' })
    expect(handled).toEqual(['a/1', 'a/1', 'a/2'])
    await subscription.stop({ budgetMs: 0 })
  })

  it('keep their order under returns, refused deletes and crashes', async () => {
    const queue = fakeFifoQueue()
    const groups = ['a', 'b', 'c']
    const names = Array.from({ length: 30 }, (_, index) =>
      groups.map((group) => `${group}/${String(index)}`),
    ).flat()
    queue.put(...names)
    const started: string[] = []
    let turn = 0
    let crashed = false
    queue.fails = (action) => action === 'remove' && turn % 5 === 0
    const handle = (delivery: Delivery): void => {
      turn += 1
      started.push(nameOf(delivery))
      if (turn % 7 === 0) void delivery.returnToQueue()
      else if (turn % 13 === 0) crashed = true
      else void delivery.accept()
    }
    while (queue.left.length > 0) {
      crashed = false
      const subscription = await subscribe(queue, handle)
      await until(() => queue.left.length === 0 || crashed, { expectation: 'deliveries' })
      await subscription.stop({ budgetMs: 0 })
    }
    for (const group of groups) {
      const firsts = [...new Set(started.filter((name) => name.startsWith(group)))]
      expect(firsts).toEqual(names.filter((name) => name.startsWith(group)))
    }
    expect(started.length).toBeGreaterThan(names.length)
  })

  it.each([3, 10])(
    'are not dead-lettered unseen behind one that fails all of its %i receives',
    async (limit) => {
      const queue = fakeFifoQueue(limit)
      queue.put('a/1', 'a/2', 'a/3')
      const handled: string[] = []
      const subscription = await subscribe(queue, (delivery) => {
        handled.push(nameOf(delivery))
        void (nameOf(delivery) === 'a/1' ? delivery.returnToQueue() : delivery.accept())
      })
      await until(() => queue.left.length === 0, { expectation: 'an empty queue' })
      expect(handled).toEqual([...Array.from({ length: limit }, () => 'a/1'), 'a/2', 'a/3'])
      await subscription.stop({ budgetMs: 0 })
    },
  )
})
