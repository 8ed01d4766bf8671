import { describe, expect, it, jest } from '@jest/globals'
import { jobOf } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import { defineJob, failureOf, postpone, silentLogger, type MessageBusContext } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { follow, valuesOf } from '../../../integration-tests/support/workflows/watching.ts'
import { HandlerGroup, MessageBusService, OnMessage } from '../src/index.ts'
import { getTestBus, withTestBus } from '../src/testing.ts'
import { builderOf, placed, start, startWithTestBus, type Order } from './fixture.ts'

const minute = 60_000
const quote = defineJob<number, number>({ name: 'quote', version: 1 })

@HandlerGroup('shop', { tenantLimits: { concurrency: 1, rateLimit: { max: 1, perMs: minute } } })
class Shop {
  readonly seen: [string, Date][] = []
  @OnMessage(quote, { maxAttempts: 1, transactional: true })
  quote(items: number, context: MessageBusContext) {
    if (items < 0) throw new Error('negative')
    context.reportProgress('asking')
    context.reportOutput(items)
    return items === 0 ? postpone({ afterMs: 10 * minute }) : items * 250
  }
  @OnMessage(failureOf(quote))
  react({ message }: { message: number }, { now }: MessageBusContext) {
    this.seen.push([`failed ${String(message)}`, now()])
  }
  @OnMessage(placed)
  note({ id }: Order, { now }: MessageBusContext) {
    this.seen.push([id, now()])
  }
}

describe.each(['real', 'test'])('on a %s bus', (kind) => {
  async function open() {
    const clock = manualClock()
    const builder = builderOf(
      { providers: [Shop] },
      { clock, storage: memoryStorage({ clock }), logger: silentLogger },
    )
    const app = await start(kind === 'test' ? withTestBus(builder, { strict: true }) : builder)
    const time = kind === 'test' ? getTestBus(app) : clock
    const startMs = Number(time.now())
    return {
      bus: app.get<MessageBusService>(MessageBusService),
      /** Returns what has run so far, each with its minute. */
      async after(minutes: number) {
        await time.advance(minutes * minute)
        return app.get(Shop).seen.map(([id, at]) => `${id} at ${((Number(at) - startMs) / minute).toFixed()}`)
      },
      async [Symbol.asyncDispose]() {
        await Promise.all([app.close(), clock.advance(minute)])
      },
    }
  }

  it('jobs have results, progress, cancellation and a reaction to their failure', async () => {
    await using shop = await open()
    const send = async (items: number) => shop.bus.jobOf(quote, (await shop.bus.send(quote, items)).id)
    const [good, slow, bad] = [await send(2), await send(0), await send(-1)]
    const outcome = good.wait({ timeoutMs: minute })
    expect(await shop.after(1)).toEqual(['failed -1 at 0'])
    expect(await outcome).toEqual({ state: 'succeeded', result: 500 })
    expect(await bad.status()).toMatchObject({ state: 'failed' })
    expect(await slow.status()).toEqual({ state: 'waiting', progress: 'asking' })
    expect(await slow.cancel()).toBe('cancelled')
  })

  it('the jobs of a tenant are listed, watched and retried', async () => {
    await using shop = await open()
    const { id } = await shop.bus.send(quote, 2, { tenantId: 'a' })
    const bad = await shop.bus.send(quote, -1, { tenantId: 'b' })
    const live = follow(shop.bus.jobOf(quote, { id, tenantId: 'a' }).watch())
    await shop.after(1)
    expect(valuesOf(await live.ended)).toEqual([2])
    const { items } = await shop.bus.listJobs(quote, { tenantId: 'b' })
    expect(items).toMatchObject([{ id: bad.id, state: 'failed', payload: -1 }])
    expect(await shop.bus.jobOf(quote, { id: bad.id, tenantId: 'b' }).retry({ actor: 'ada' })).toBe('retried')
  })

  it('batches are stored, and the function jobOf takes the service', async () => {
    await using shop = await open()
    const [receipt] = await shop.bus.sendBatch(quote, [{ message: 1 }], { tenantId: 'a' })
    await shop.bus.publishBatch(placed, [{ message: { id: 'event' } }])
    expect(await shop.after(1)).toEqual(['event at 0'])
    expect(await jobOf(shop.bus, quote, receipt?.id ?? '').status()).toMatchObject({ result: 250 })
  })

  it('priorities, tenant limits and delays apply', async () => {
    await using shop = await open()
    await shop.bus.transaction(async () => {
      for (const priority of ['low', 'high'] as const)
        await shop.bus.send(placed, { id: priority }, { tenantId: 'a', priority })
      await shop.bus.send(placed, { id: 'late' }, { afterMs: 2 * minute })
    })
    expect(await shop.after(3)).toEqual(['high at 0', 'low at 1', 'late at 2'])
  })

  it.each([
    [{ maxWaitMs: 4 * minute }, 'c at 4'],
    [{ unique: true }, 'c at 3'],
  ])('a timer with %j runs once', async (rule, expected) => {
    await using shop = await open()
    for (const id of ['a', 'b', 'c']) {
      await shop.bus.schedule(placed, { id }, { key: 'k', afterMs: 3 * minute, ...rule })
      await shop.after(1)
    }
    expect(await shop.after(3)).toEqual([expected])
  })

  it('sends with one uniqueKey run once', async () => {
    await using shop = await open()
    await shop.bus.send(placed, { id: 'a' }, { uniqueKey: 'k', afterMs: minute })
    await shop.bus.sendBatch(placed, [{ message: { id: 'b' } }], { uniqueKey: 'k', afterMs: 2 * minute })
    expect(await shop.after(3)).toEqual(['b at 1'])
  })

  it('a recurring timer ticks until it is cancelled', async () => {
    await using shop = await open()
    await shop.after(1)
    await shop.bus.scheduleRecurring(
      placed,
      { id: 'tick' },
      { key: 'k', missed: 'once', everyMs: minute, priority: 'low' },
    )
    await shop.after(2.5)
    await shop.bus.cancel(placed, { key: 'k' })
    expect(await shop.after(2)).toEqual(['tick at 2', 'tick at 3'])
  })
})

it('a test bus shows the error of a method', async () => {
  const warn = jest.spyOn(console, 'warn')
  await using app = await startWithTestBus({ providers: [Shop] })
  await app.bus.deliver(quote, -1)
  expect(app.bus.handlerErrors()).toMatchObject([{ error: new Error('negative') }])
  expect(JSON.stringify(warn.mock.calls)).toContain('negative')
})

it('a strict test bus refuses what the real one does', async () => {
  const builder = builderOf({ providers: [Shop] }, { source: 'orders' })
  await expect(start(withTestBus(builder, { strict: true }))).rejects.toThrow('expected a transport')
})
