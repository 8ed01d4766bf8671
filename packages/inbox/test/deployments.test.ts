import { describe, expect, it } from '@jest/globals'
import { defineContract, silentLogger, type LogFields } from '@litebus/core'
import { defineHandler } from '../src/index.ts'
import { bench, orderPlaced, type Order } from './arrange.ts'

describe('a message that only another version of the service can handle', () => {
  it.each<[string, number]>([
    ['a missing upcaster', 1],
    ['a version newer than every handler', 3],
  ])('is left to another instance without using an attempt: %s', async (_name, version) => {
    const v2 = defineContract<Order>({ name: 'order-placed', version: 2 })
    const { clock, processor, row, store } = bench()
    const id = await store({ id: '1' }, { contractVersion: version })
    const old = processor([defineHandler({ contract: v2, handle: () => undefined })])
    expect(await old.processPending()).toMatchObject({ released: 1 })
    expect(await row(id)).toMatchObject({ state: 'awaiting', attempts: 0, failures: [] })
    await clock.advance(1000)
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
