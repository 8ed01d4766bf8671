import { describe, expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import { fc } from '../../../../integration-tests/support/random/fast-check.ts'
import { serviceGroup } from '../../src/send/route.ts'
import { forAll, partitionFixture, placed, storeOf, task, tenants } from '../partition-fixture.ts'

const range = (length: number) => Array.from({ length }, (_, index) => index)

describe('the concurrency of partitions', () => {
  it.each([
    [1, 10],
    [2, 5000],
    [4, 100],
    [8, 5000],
  ])('of %i is shared in turns by handlers of %i ms', async (concurrency, durationMs) => {
    await using f = partitionFixture()
    const running: string[] = []
    let most = 0
    const handler = defineHandler({
      contract: task,
      async handle(_, { partition = '' }) {
        most = Math.max(most, running.push(partition))
        await sleep(f.clock, durationMs)
        running.splice(running.indexOf(partition), 1)
        f.handled.push(partition)
      },
    })
    const bus = await f.start({ handlers: [handler], worker: { concurrency } })
    await bus.sendBatch(task, range(24).flatMap(forAll))
    const idealMs = (72 * durationMs) / concurrency
    await f.clock.advance(idealMs / 3 + durationMs / 2)
    expect(new Set(f.handled).size).toBe(3)
    for (const partition of ['a', 'b', 'c'].filter((name) => !running.includes(name)))
      expect(await storeOf(bus, partition).inbox.statusCounts()).toMatchObject({ leased: 0 })
    await f.clock.advance(idealMs * 0.8)
    expect({ most, handled: f.handled.length }).toEqual({ most: concurrency, handled: 72 })
  })

  it('leaves a slot to the others while the handlers of one partition hang', async () => {
    await using f = partitionFixture()
    const bus = await f.start({
      middleware: [
        (context, next) => (context.tenantId === 'b1' ? sleep(f.clock, 600_000, context.stopping) : next()),
      ],
    })
    for (const n of range(20)) await bus.send(task, n, { tenantId: 'b1' })
    await f.clock.advance(1000)
    f.interrupt('b', 'hangs')
    await bus.send(task, 1, { tenantId: 'c1' })
    await f.clock.advance(2000)
    expect(f.handled).toEqual(['c c1 1'])
  })

  it('frees the slots of two hanging partitions until they answer again', async () => {
    await using f = partitionFixture()
    const released = Promise.withResolvers<undefined>()
    const bus = await f.start({
      middleware: [(context, next) => (context.tenantId === 'a1' ? next() : released.promise)],
    })
    await bus.sendBatch(
      task,
      range(20).flatMap((n) => forAll(n).slice(1)),
    )
    await f.clock.advance(1000)
    const restores = ['b', 'c'].map((database) => f.interrupt(database, 'hangs'))
    await bus.send(task, 1, { tenantId: 'a1' })
    await f.clock.advance(15_000)
    expect(f.handled).toEqual(['a a1 1'])
    for (const restore of restores) restore()
    released.resolve(undefined)
    await f.clock.advance(20_000)
    for (const name of ['b', 'c'])
      expect(await storeOf(bus, name).inbox.statusCounts()).toMatchObject({
        awaiting: 0,
        leased: 0,
        retryScheduled: 0,
        parked: 0,
      })
  })

  it('handles everything within the limit, whenever partitions get work or fail', async () => {
    const partition = fc.constantFrom('a', 'b', 'c')
    const step = fc.record({
      partition,
      durations: fc.array(fc.constantFrom(0, 10, 700, 3000), { maxLength: 6 }),
      orderingKey: fc.constantFrom(undefined, 'k'),
      outage: fc.option(fc.tuple(partition, fc.constantFrom('refuses', 'hangs'))),
      waitMs: fc.constantFrom(0, 10, 600, 2500),
    })
    const history = [fc.integer({ min: 1, max: 4 }), fc.array(step, { minLength: 3, maxLength: 8 })] as const
    await fc.assert(
      fc.property(...history, async (concurrency, steps) => {
        await using f = partitionFixture()
        const left = new Set<string>()
        const counts = { running: 0, most: 0 }
        const handler = defineHandler({
          contract: task,
          async handle(durationMs, { messageId }) {
            counts.most = Math.max(counts.most, (counts.running += 1))
            await sleep(f.clock, durationMs)
            counts.running -= 1
            left.delete(messageId)
          },
        })
        const bus = await f.start({ handlers: [handler], worker: { concurrency } })
        for (const { partition: tenantId, durations, orderingKey, outage, waitMs } of steps) {
          for (const durationMs of durations)
            left.add((await bus.send(task, durationMs, { tenantId, ...(orderingKey && { orderingKey }) })).id)
          const restore = outage && f.interrupt(...outage)
          await f.clock.advance(waitMs)
          restore?.()
        }
        for (let second = 0; second < 300 && left.size > 0; second += 1) await f.clock.advance(1000)
        expect(left.size).toBe(0)
        expect(counts.most).toBeLessThanOrEqual(concurrency)
      }),
      { numRuns: 15 },
    )
  })
})

describe('the polling of partitions', () => {
  it.each([
    { part: 'worker', method: 'send', contract: task, group: defaultGroup },
    { part: 'relay', method: 'publish', contract: placed, group: serviceGroup },
  ] as const)('costs a $part about the lease calls of one store', async ({ method, contract, group }) => {
    const leasesFor = async (tenantIds: readonly string[]): Promise<number> => {
      await using f = partitionFixture()
      const bus = await f.start({ publishes: [placed] })
      const requests = f.delayLeases(6)
      for (const tenantId of range(300 / tenantIds.length).flatMap(() => tenantIds)) {
        await bus[method](contract, 1, { tenantId })
        await f.clock.advance(1)
      }
      await f.clock.advance(100)
      expect(f.handled).toHaveLength(300)
      return requests.filter((request) => (request.group ?? defaultGroup) === group).length
    }
    expect((await leasesFor(tenants)) / (await leasesFor(['b1']))).toBeLessThan(1.5)
  })
})
