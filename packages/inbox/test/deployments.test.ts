import { describe, expect, it, jest } from '@jest/globals'
import { defineContract, silentLogger, type LogFields } from '@litebus/core'
import { defineHandler } from '../src/index.ts'
import { bench, orderPlaced, type Order } from './arrange.ts'

describe('a message that only another version of the service can handle', () => {
  it.each<[string, number]>([
    ['a missing upcaster', 1],
    ['a version newer than every handler', 3],
  ])('is left to another instance without using an attempt: %s', async (_name, version) => {
    const v2 = defineContract<Order>({ name: 'order-placed', version: 2 })
    const { processor, row, store } = bench()
    const id = await store({ id: '1' }, { contractVersion: version })
    const old = processor([defineHandler({ contract: v2, handle: () => undefined })])
    expect(await old.processPending()).toMatchObject({ released: 1 })
    expect(await row(id)).toMatchObject({ state: 'awaiting', attempts: 0, failures: [] })
    const known = defineContract<Order>({ name: 'order-placed', version })
    const current = processor([defineHandler({ contract: known, handle: () => undefined })])
    expect(await current.processPending()).toMatchObject({ succeeded: 1 })
  })

  it('waits if there is no handler for it, is retried at growing intervals, and is logged', async () => {
    const { clock, processor, row, store } = bench()
    const id = await store({ id: '1' }, { contractName: 'refund-asked' })
    const lines: LogFields[] = []
    const logger = { ...silentLogger, warn: (_: string, fields: LogFields = {}) => lines.push(fields) }
    let looks = 0
    const subject = processor([defineHandler({ contract: orderPlaced, handle: () => undefined })], {
      logger,
      hooks: {
        beforeDispatch() {
          looks += 1
        },
      },
    })
    subject.start()
    for (let minute = 0; minute < 60; minute++) await clock.advance(60_000)
    await subject.stop()
    expect(await row(id)).toMatchObject({ state: 'awaiting', attempts: 0 })
    expect(looks).toBeGreaterThanOrEqual(55)
    expect(looks).toBeLessThan(75)
    expect(lines[0]).toMatchObject({
      messageId: id,
      place: 'inbox',
      code: 'CONTRACT_NOT_REGISTERED',
      contractName: 'refund-asked',
    })
  })
})

describe('the pass over messages without a handler', () => {
  const handlers = [defineHandler({ contract: orderPlaced, handle: () => undefined })]
  const refund = { contractName: 'refund-asked' }
  const options = { logger: silentLogger, ignore: ['retired'] }

  it('completes an ignored version of a handled contract', async () => {
    const { clock, processor, row, store } = bench()
    const ignored = await store({}, { contractVersion: 9 })
    await using subject = processor(handlers, {
      ...options,
      ignoreVersions: [{ ...orderPlaced, version: 9 }],
    })
    subject.start()
    await clock.advance(10_000)
    expect(await row(ignored)).toMatchObject({ state: 'succeeded' })
  })

  it('samples a waiting backlog, reaches what is behind it, and dead-letters it in the end', async () => {
    const { clock, processor, row, storage, store } = bench()
    for (let n = 0; n < 500; n++) await store({}, refund)
    const ignored = await store({}, { contractName: 'retired' })
    await clock.advance(3_600_000)
    const release = jest.spyOn(storage.inbox, 'release')
    await using subject = processor(handlers, { ...options, unknownContractWaitMs: 3_600_000 })
    subject.start()
    await clock.advance(50_000)
    expect(release.mock.calls.flatMap(([leases]) => leases)).toHaveLength(20)
    expect(await row(ignored)).toMatchObject({ state: 'succeeded' })
    await clock.advance(360_000)
    expect(await storage.inbox.statusCounts()).toMatchObject({ parked: 500 })
  })

  it.each(['loop', 'drain'])('does not hold up a key of handled and ignored messages: %s', async (mode) => {
    const { clock, processor, storage, store } = bench()
    for (let n = 0; n < 40; n++)
      await store({ id: '1' }, { orderingKey: 'order-7', ...(n % 2 === 0 && { contractName: 'retired' }) })
    await using subject = processor(handlers, options)
    subject.start()
    await (mode === 'drain' ? subject.drain() : clock.advance(1000))
    expect(await storage.inbox.statusCounts()).toMatchObject({ awaiting: 0, leased: 0 })
  })
})
