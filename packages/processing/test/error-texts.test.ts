import { expect, it } from '@jest/globals'
import { bench } from './arrange.ts'

const fail = (): never => {
  throw new RangeError('the warehouse is closed')
}

it('stores the error text of each failed attempt with the message', async () => {
  const { add, clock, processor, storage } = bench()
  const [id = ''] = await add(undefined)
  const subject = processor(fail, { maxAttempts: 2 })
  await subject.processPending()
  await clock.advance(10_000)
  await subject.processPending()
  await subject.stop()
  const failure = { category: 'UNKNOWN', code: 'RANGEERROR', text: 'the warehouse is closed' }
  expect(await storage.inbox.get(id)).toMatchObject({ state: 'parked', failures: [failure, failure] })
})

it('stores no error text if keepErrorText is false', async () => {
  const { add, processor, storage } = bench()
  const [id = ''] = await add(undefined)
  const subject = processor(fail, { maxAttempts: 1, keepErrorText: false })
  await subject.processPending()
  await subject.stop()
  const record = await storage.inbox.get(id)
  expect(record?.failures).toEqual([expect.not.objectContaining({ text: expect.anything() as unknown })])
})
