import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { storageKind, testStorage } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole } from '../arrange.ts'

it('plans, starts, stops and resumes a replay', async () => {
  await using data = await testStorage(storageKind)
  const storage = data.open()
  const relay = async () => {
    const { envelopes } = await storage.outbox.lease({
      owner: 'w',
      limit: 9,
      leaseMs: 60_000,
      maxAttempts: 9,
    })
    await storage.outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    return envelopes.map(({ message }) => message.topic)
  }
  const message = { contractName: 'charge', contractVersion: 1, body: Buffer.from('1') }
  await storage.outbox.append(
    ['service:billing', 'service:bank'].map((topic) => ({ ...message, id: uuidV7(), topic })),
  )
  await relay()
  await using site = openConsole({ storage })
  const plan = '?page=replay&to=billing&key=&from=2020-01-01T00:00'
  expect(await site.text(plan)).toMatch(/1 message would be replayed.*charge bank Not selected 1 /u)
  await site.post(await site.action(plan), { reason: 'lost', count: '1' })
  await site.shows('?page=replays', 'Running 0 1')
  const stop = await site.action('?page=replays')
  expect([(await site.post(stop, {})).status, (await site.post(stop, {})).status]).toEqual([303, 409])
  expect(await relay()).toEqual(['service:billing'])
  await site.post(stop.replace('stop', 'resume'), {})
  await site.shows('?page=replays', 'Finished 1 0')
})

it.each([
  ['replay', {}],
  ['replay&to=Billing', {}],
  ['replay&message=7', {}],
  ['replay&from=yesterday', {}],
  ['replay&to=billing', { rate: '0' }],
  ['replay&to=billing', { reason: '' }],
  ['resume-replay&id=7', {}],
  ['acknowledge&name=orders', {}],
])('refuses %s with %j', async (page, fields) => {
  const { post, text } = openConsole()
  expect((await post(`?page=${page}`, { reason: 'lost', ...fields })).status).toBe(400)
  expect(await text('?page=audit')).toContain('Nobody has')
})
