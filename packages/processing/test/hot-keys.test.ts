import { describe, expect, it } from '@jest/globals'
import { sleep } from '@litebus/core/adapter'
import { bench, succeed } from './arrange.ts'

const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value)

describe('messages queued behind a running message with the same ordering key', () => {
  it.each([
    ['one key', 1, 10],
    ['several keys with long backlogs', 5, 250],
  ])('do not starve other keys of workers: %s', async (_what, keys, backlog) => {
    const { add, clock, processor, seen } = bench()
    for (let key = 0; key < keys; key += 1) await add(...times(backlog, `hot-${String(key)}`))
    const subject = processor(({ message }) =>
      message.orderingKey?.startsWith('hot') === true ? new Promise(() => undefined) : succeed(),
    )
    subject.start()
    for (let round = 0; round < 10; round += 1) await clock.advance(100)
    await add(...times(150, undefined), ...times(150, 'healthy'))
    for (let round = 0; round < 50; round += 1) await clock.advance(100)
    const others = seen.filter(({ message }) => message.orderingKey?.startsWith('hot') !== true)
    expect([seen.length - others.length, others.length]).toEqual([keys, 300])
    const stopped = subject.stop({ graceMs: 0, abortWaitMs: 1 })
    await clock.advance(10)
    await stopped
  })

  it('do not accumulate: once two batches are buffered, only one message per key is leased', async () => {
    const { add, clock, processor, storage } = bench()
    for (let key = 0; key < 30; key += 1) await add(...times(50, `key-${String(key)}`))
    const subject = processor(
      async () => {
        await sleep(clock, 60_000)
        return succeed()
      },
      { batchSize: 50, concurrency: 4 },
    )
    subject.start()
    for (let round = 0; round < 20; round += 1) await clock.advance(100)
    expect((await storage.inbox.statusCounts()).leased).toBeLessThanOrEqual(3 * 50)
    const stopped = subject.stop({ graceMs: 0, abortWaitMs: 1 })
    await clock.advance(10)
    await stopped
  })

  it('leave room for the other busy keys, which so need no lease call per message', async () => {
    const { add, clock, processor, storage } = bench()
    for (let key = 0; key < 8; key += 1) await add(...times(1000, `key-${String(key)}`))
    const sizes: number[] = []
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async lease(request) {
        const batch = await storage.inbox.lease(request)
        for (const run of Map.groupBy(batch.envelopes, ({ message }) => message.orderingKey).values())
          sizes.push(run.length)
        return batch
      },
    }
    const subject = processor(() => sleep(clock, 10).then(succeed), { store })
    subject.start()
    for (let round = 0; round < 300; round += 1) await clock.advance(10)
    expect(sizes.sort((a, b) => a - b)[sizes.length >> 1]).toBeGreaterThan(10)
    const stopped = subject.stop()
    await clock.advance(10)
    await stopped
  })

  it('are polled for as soon as their key is free, even after empty polls', async () => {
    const { add, clock, processor, seen, storage } = bench()
    await add('key', 'key', undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async lease(request) {
        const batch = await storage.inbox.lease(request)
        await sleep(clock, 100)
        return batch
      },
      // Sends no notifications, as if the connection were lost.
      waitForWork: (signal, maxWaitMs) => sleep(clock, maxWaitMs, signal),
    }
    const subject = processor(
      async ({ message }) => {
        await sleep(clock, message.orderingKey === undefined ? 50 : 350)
        return succeed()
      },
      { store, maxPerKey: 1, pollMs: 10_000 },
    )
    subject.start()
    // The unkeyed message finishes and causes an empty poll; the first keyed message finishes while the loop sleeps.
    for (let round = 0; round < 100; round += 1) await clock.advance(10)
    expect(seen).toHaveLength(3)
    const stopped = subject.stop()
    for (let round = 0; round < 50; round += 1) await clock.advance(10)
    await stopped
  })
})
