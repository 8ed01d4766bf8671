import { expect, it } from '@jest/globals'
import { type ErrorContext } from '@litebus/core'
import { bench } from './arrange.ts'

const fault = new RangeError('the warehouse is closed')
const fail = (): never => {
  throw fault
}

it('reports each error with its message context and the next action', async () => {
  const { add, clock, processor } = bench()
  const [id = ''] = await add(undefined)
  const heard: [unknown, ErrorContext][] = []
  const onError = (error: unknown, context: ErrorContext): void => void heard.push([error, context])
  const subject = processor(fail, { maxAttempts: 2, onError })
  await subject.processPending()
  await clock.advance(10_000)
  await subject.processPending()
  await subject.stop()
  const failure = { category: 'UNKNOWN', code: 'RANGEERROR' }
  expect(heard).toEqual([
    [fault, expect.objectContaining({ messageId: id, attempt: 1, failure, next: 'retry' })],
    [fault, expect.objectContaining({ messageId: id, attempt: 2, failure, next: 'deadLetter' })],
  ])
})

it.each([
  ['throws', fail],
  ['rejects', () => Promise.reject(fault)],
])('still settles the message when the listener %s', async (_, onError) => {
  const { add, processor, storage } = bench()
  const [id = ''] = await add(undefined)
  const subject = processor(fail, { maxAttempts: 1, onError })
  await subject.processPending()
  await subject.stop()
  expect(await storage.inbox.get(id)).toMatchObject({ state: 'parked' })
})
