import { expect, it } from '@jest/globals'
import { defineHandler, noTelemetry, type Telemetry } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { bench, orderPlaced } from './arrange.ts'

const rateLimit = { max: 10, perMs: 1000 }
const idle = defineHandler({ contract: orderPlaced, handle: () => undefined })

it.each([{}, { orderingKey: 'k' }])(
  'starts no more than the burst together after a slow handler: %j',
  async (key) => {
    const { clock, processor, store } = bench()
    for (let index = 0; index < 8; index += 1) await store({ id: '1' }, key)
    const startedMs = clock.now()
    const starts: number[] = []
    const handle = async (): Promise<void> => {
      if (starts.push(clock.now() - startedMs) === 1) await sleep(clock, 2000)
    }
    await using worker = processor([defineHandler({ contract: orderPlaced, handle })], {
      rateLimit: { ...rateLimit, burst: 3 },
      concurrency: 'orderingKey' in key ? 8 : 1,
    })
    worker.start()
    await clock.advance(5000)
    expect(starts).toEqual([0, 2000, 2000, 2000, 2100, 2200, 2300, 2400])
  },
)

it('drains a limited group only when its last message is done', async () => {
  const { clock, processor, storage, store } = bench()
  for (const id of ['1', '2', '3']) await store({ id })
  await using worker = processor([idle], { rateLimit })
  worker.start()
  const drained = worker.drain()
  await clock.advance(250)
  expect([await drained, (await storage.inbox.statusCounts()).awaiting]).toEqual([true, 0])
})

it.each([{ rateLimit }, { globalConcurrency: 2 }, { concurrency: 2 }])(
  'reports that a group waits for %j',
  async (options) => {
    const { clock, processor, store } = bench()
    for (let index = 0; index < 20; index += 1) await store({ id: '1' }, { group: 'mail' })
    const series: (() => unknown[])[] = []
    const telemetry: Telemetry = {
      ...noTelemetry,
      observe({ name }, read, attributes) {
        if (name === 'litebus.inbox.group.waiting') series.push(() => (read() === 1 ? [attributes] : []))
        return () => undefined
      },
    }
    await using worker = processor(
      [defineHandler({ contract: orderPlaced, handle: () => sleep(clock, 200) })],
      { ...options, group: 'mail', telemetry },
    )
    worker.start()
    await clock.advance(350)
    const waiting = series.flatMap((read) => read())
    await clock.advance(10_000)
    expect(waiting).toEqual([{ 'litebus.group': 'mail', 'litebus.waiting_for': Object.keys(options)[0] }])
    expect(series.flatMap((read) => read())).toEqual([])
  },
)
