import { expect, it } from '@jest/globals'
import type { ErrorContext } from '@litebus/core'
import { bench } from './arrange.ts'

it('reports each handler error with the next action: retry or dead letter', async () => {
  const { clock, consumer, order } = bench([{ name: 'orders', deadLetter: 'orders.dead' }])
  const fault = new Error('the warehouse is closed')
  const heard: [unknown, ErrorContext][] = []
  const subject = consumer(
    () => {
      throw fault
    },
    {
      retry: { mode: 'inline', maxAttempts: 2 },
      onError: (error, context) => heard.push([error, context]),
    },
  )
  order('a')
  await subject.start()
  await clock.advance(60_000)
  await subject.stop()
  expect(heard).toEqual([
    [fault, expect.objectContaining({ messageId: 'a', attempt: 1, next: 'retry' })],
    [fault, expect.objectContaining({ messageId: 'a', attempt: 2, next: 'deadLetter' })],
  ])
})
