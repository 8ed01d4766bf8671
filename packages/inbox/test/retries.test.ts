import { describe, expect, it } from '@jest/globals'
import { defineHandler, defineTransactionalHandler, retry, type AnyMessageHandler } from '@litebus/core'
import type { MemoryTransaction } from '@litebus/storage-memory'
import { bench, orderPlaced, type Order } from './arrange.ts'

const day = 86_400_000

describe('the delay that a handler asks for', () => {
  it.each([
    ['is kept beyond the range of timers', 60 * day, 60 * day],
    ['falls back to the backoff if it is NaN, as from a missing header', Number.NaN, 1000],
  ])('%s', async (_, afterMs, dueInMs) => {
    const { clock, processor, row, store } = bench()
    const id = await store({ id: '1' })
    const handle = () => retry({ code: 'LATER', afterMs })
    await using worker = processor([defineHandler({ contract: orderPlaced, handle })])
    await worker.processPending()
    expect((await row(id))?.dueAt).toEqual(new Date(clock.now() + dueInMs))
  })
})

describe('a success adds one dead letter to the timeout budget', () => {
  const work = ({ id }: Order): void => {
    if (id === 'slow') throw new DOMException('no answer', 'TimeoutError')
  }
  it.each<[string, AnyMessageHandler<MemoryTransaction>]>([
    ['a plain handler', defineHandler({ contract: orderPlaced, handle: work })],
    ['a transactional handler', defineTransactionalHandler({ contract: orderPlaced, handle: work })],
  ])('with %s', async (_, handler) => {
    const { processor, storage, store } = bench()
    for (const id of ['slow', 'quick', 'slow']) await store({ id })
    await using worker = processor([handler], { maxAttempts: 1, concurrency: 1, timeoutBudget: { max: 1 } })
    await worker.processPending()
    expect(await storage.inbox.statusCounts()).toMatchObject({ awaiting: 0, parked: 2 })
  })
})
