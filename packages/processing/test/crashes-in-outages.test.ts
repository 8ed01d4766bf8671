import { expect, it } from '@jest/globals'
import { bench, succeed } from './arrange.ts'

it.each([
  ['one crash does not end the slow attempts of an outage', 14, 1, 'succeeded'],
  ['a message that keeps crashing gets its tenth attempt', 0, 9, 'succeeded'],
  ['a message that keeps crashing gets no eleventh', 0, 10, 'LEASE_EXPIRED'],
])('without maxAttempts, %s', async (_, failures, crashes, end) => {
  const { add, clock, processor, storage } = bench()
  const [id = ''] = await add(undefined)
  for (let attempt = 0; attempt < failures + crashes; attempt++) {
    const { inbox } = storage.another()
    const { envelopes } = await inbox.lease({ owner: 'other', limit: 1, leaseMs: 10, maxAttempts: 30 })
    const outage = { kind: 'retry', delayMs: 0, category: 'DEPENDENCY', code: 'HTTP_503' } as const
    expect(envelopes).toHaveLength(1)
    if (attempt < failures) await inbox.settle(envelopes.map(({ lease }) => ({ ...outage, lease })))
    await clock.advance(20)
  }
  await using subject = processor(succeed)
  await subject.processPending()
  const record = await storage.inbox.get(id)
  expect(record?.state === 'parked' ? record.failures.at(-1)?.code : record?.state).toBe(end)
})
