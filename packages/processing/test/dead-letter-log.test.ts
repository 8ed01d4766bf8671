import { expect, it } from '@jest/globals'
import type { Logger } from '@litebus/core'
import { bench } from './arrange.ts'

it('logs the location and cause of each dead letter, but not its content', async () => {
  const { add, clock, processor, storage } = bench()
  const lines: unknown[] = []
  const silent = (): void => undefined
  const logger: Logger = {
    debug: silent,
    info: silent,
    error: silent,
    warn: (message, fields) => lines.push([message, fields]),
  }
  const rejects = processor(() => ({ kind: 'rejected', failure: { category: 'REJECTED', code: 'NO' } }), {
    logger,
    concurrency: 1,
  })
  const ids = await add(undefined, undefined, undefined)
  await rejects.processPending()
  await clock.advance(100)
  // A message that crashed its worker and has no attempts left.
  const [exhausted] = await add(undefined)
  await storage.another().inbox.lease({ owner: 'dead', limit: 1, leaseMs: 10, maxAttempts: 9 })
  await clock.advance(20)
  const last = processor(() => ({ kind: 'succeeded' }), { logger, maxAttempts: 1 })
  await last.processPending()
  await rejects.stop()
  await last.stop()
  const place = { place: 'inbox', processor: 'inbox', count: 1 }
  const refused = { ...place, category: 'REJECTED', code: 'NO', contractName: 'order-placed' }
  expect(lines).toEqual([
    ...ids.map((messageId) => ['messages became dead letters', { ...refused, messageId }]),
    [
      'messages became dead letters',
      { ...refused, category: 'UNKNOWN', code: 'LEASE_EXPIRED', messageId: exhausted },
    ],
  ])
})
