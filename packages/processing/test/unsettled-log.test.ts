import { expect, it } from '@jest/globals'
import { silentLogger, type LogFields } from '@litebus/core'
import type { Dispatcher } from '../src/index.ts'
import { bench } from './arrange.ts'

it.each<[string, Dispatcher['dispatch']]>([
  ['LEASE_LOST', () => ({ kind: 'leaseLost' })],
  ['PERSIST_FAILED', () => ({ kind: 'persistFailed' })],
  ['UNFINISHED_AT_STOP', () => new Promise(() => undefined)],
])('logs the id of the first message left unsettled with %s', async (code, dispatch) => {
  const { add, clock, processor } = bench()
  const [messageId] = await add(undefined, undefined)
  const lines: LogFields[] = []
  const logger = { ...silentLogger, warn: (_: string, fields: LogFields = {}) => lines.push(fields) }
  const subject = processor(dispatch, { logger })
  subject.start()
  await clock.advance(1)
  const stopped = subject.stop({ graceMs: 10, abortWaitMs: 10 })
  await clock.advance(100)
  await stopped
  expect(lines).toEqual([{ processor: 'inbox', messageId, contract: 'order-placed', code, count: 1 }])
})
