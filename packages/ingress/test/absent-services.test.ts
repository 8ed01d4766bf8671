import { describe, expect, it } from '@jest/globals'
import { defineContract } from '@litebus/core'
import { bench, type Order } from './arrange.ts'

describe('a schema that calls a service', () => {
  it('causes no discard while that service is unavailable', async () => {
    const { clock, ingress, order, rows } = bench()
    let isAway = true
    const validate = (value: unknown): Promise<{ value: Order }> =>
      isAway
        ? Promise.reject(Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' }))
        : Promise.resolve({ value: value as Order })
    const schema = { '~standard': { version: 1, vendor: 'test', validate } } as const
    const subject = ingress({
      contracts: [defineContract<Order>({ name: 'order-placed', version: 1, schema })],
    })
    await subject.start()
    order('1')
    await clock.advance(1000)
    isAway = false
    await clock.advance(60_000)
    expect(await rows()).toHaveLength(1)
    await subject.stop()
  })
})
