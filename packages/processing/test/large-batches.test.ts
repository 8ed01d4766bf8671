import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { bench, succeed } from './arrange.ts'

describe('messages whose full batch cannot be leased in time', () => {
  it('are leased in smaller batches, and the batch size recovers afterwards', async () => {
    const { add, clock, processor, seen, storage } = bench()
    const limits: number[] = []
    let mostInTime = 10
    const store: typeof storage.inbox = {
      ...storage.inbox,
      lease(request) {
        limits.push(request.limit)
        if (request.limit <= mostInTime) return storage.inbox.lease(request)
        return Promise.reject(new StoreUnavailableError('no answer in time'))
      },
    }
    await add(...Array.from({ length: 100 }, () => undefined))
    await using subject = processor(succeed, { store, concurrency: 200 })
    subject.start()
    await clock.advance(10_000)
    expect(seen).toHaveLength(100)
    mostInTime = Number.POSITIVE_INFINITY
    await clock.advance(10_000)
    expect(limits.at(-1)).toBe(100)
  })

  it('are leased in smaller batches if the leases expire in transit, which is logged', async () => {
    const { add, clock, logged, processor, seen, storage } = bench()
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async lease(request) {
        const batch = await storage.inbox.lease(request)
        await sleep(clock, 100 * batch.envelopes.length)
        return batch
      },
    }
    await add(...Array.from({ length: 100 }, () => undefined))
    const subject = processor(succeed, { store, concurrency: 200, leaseMs: 2000 })
    subject.start()
    await clock.advance(120_000)
    expect(seen).toHaveLength(100)
    expect(logged).toContain('starting a batch failed')
    await subject.stop()
  })
})
