import { describe, expect, it } from '@jest/globals'
import { retry } from '@litebus/core'
import { bench, contractHeaders, type Sent } from './arrange.ts'

const later = () => retry({ code: 'LATER', afterMs: 1000 })
const thrice = { mode: 'brokerDelayed', maxAttempts: 3, deadLetterDestination: 'orders.dead' } as const

describe('a dead letter that is moved back to its source', () => {
  it('restarts at attempt 1, and counts retries from there', async () => {
    const { clock, consumer, order, put, seen, waiting } = bench()
    const subject = consumer(later, { retry: thrice })
    order('a')
    await subject.start()
    await clock.advance(10_000)
    const [dead] = waiting('orders.dead')
    if (dead === undefined) throw new Error('expected a dead letter')
    put(dead as Sent)
    await clock.advance(10_000)
    expect(seen.map(({ context }) => context.attempt)).toEqual([1, 2, 3, 1, 2, 3])
    expect(waiting('orders.dead').map(({ headers }) => headers['msg.first-failure-at'])).toEqual([
      dead.headers['msg.first-failure-at'],
      dead.headers['msg.first-failure-at'],
    ])
    await subject.stop()
  })

  it('is not dropped as a duplicate by deduplicating destinations', async () => {
    const places = ['orders', 'orders.dead'].map((name) => ({ name, deduplicate: true }))
    const { clock, consumer, order, put, seen, waiting } = bench(places)
    const subject = consumer(later, { retry: thrice })
    order('a')
    await subject.start()
    await clock.advance(10_000)
    for (const moved of [1, 2]) {
      const dead = waiting('orders.dead').at(-1)
      if (dead === undefined) throw new Error('expected a dead letter')
      put(dead as Sent)
      await clock.advance(10_000)
      expect([seen.length, waiting('orders.dead').length]).toEqual([3 + 3 * moved, 1 + moved])
    }
    await subject.stop()
  })

  it.each([
    ['rejected', 1],
    ['delivery_limit', 1],
    ['expired', 3],
  ])('from the native dead-letter queue with reason %s starts at attempt %p', async (reason, attempt) => {
    const { clock, consumer, put, seen } = bench()
    const subject = consumer(later, { retry: thrice })
    const death = [{ reason, queue: 'orders', count: 1 }]
    put({ messageId: 'a', headers: { ...contractHeaders, 'msg.retry-attempt': '2', 'x-death': death } })
    await subject.start()
    await clock.advance(1)
    expect(seen[0]?.context.attempt).toBe(attempt)
    await subject.stop()
  })

  it('from the Service Bus dead-letter subqueue restarts at attempt 1 only once', async () => {
    const { clock, consumer, put, seen } = bench()
    const subject = consumer(later, { retry: thrice })
    put({
      messageId: 'a',
      headers: { ...contractHeaders, 'msg.retry-attempt': '2', DeadLetterReason: 'LATER' },
    })
    await subject.start()
    await clock.advance(10_000)
    expect(seen.map(({ context }) => context.attempt)).toEqual([1, 2, 3])
    await subject.stop()
  })
})
