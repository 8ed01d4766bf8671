import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { databaseKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

it('plans a replay across a gap in the sequence, reports that it has stalled, and resumes it', async () => {
  await using scope = new AsyncDisposableStack()
  const {
    storage: { outbox },
    options,
    query,
    table,
  } = scope.use(await openDatabase(databaseKind))
  const replay = (...args: string[]) => litebus([...options, 'replay', ...args], { env: { USER: 'ada' } })
  const relay = async () => {
    const { envelopes } = await outbox.lease({ owner: 'w', limit: 9, leaseMs: 60_000, maxAttempts: 9 })
    await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    return envelopes.length
  }
  const event = { contractName: 'placed', contractVersion: 1, topic: 'stream:orders', body: Buffer.from('1') }
  await outbox.append([{ id: uuidV7(), ...event }])
  await query({
    postgres: `select setval('${table('outbox_sequence')}', 10000000000)`,
    mysql: `ALTER TABLE ${table('outbox_queue')} AUTO_INCREMENT = 10000000000`,
  })
  await outbox.append([{ id: uuidV7(), ...event }])
  await relay()

  const filter = ['--all', '--stream', 'orders', '--from', '1h']
  expect((await replay(...filter, '--dry-run')).out).toMatch(
    /^2 messages to replay.*without an inbox get duplicates/su,
  )
  for (const wrong of [
    filter,
    [...filter.slice(1), '--reason', 'lost'],
    ['--all', '--reason', 'lost'],
    ['--resume', 'x'],
    ['--resume', uuidV7()],
  ])
    expect((await replay(...wrong)).code).toBe(2)
  expect(await relay()).toBe(0)

  const stalled = await replay(...filter, '--reason', 'lost', '--watch', '0')
  expect(stalled.code).toBe(3)
  expect(await relay()).toBe(2)
  const [, id = ''] = /--resume (\S+)/u.exec(stalled.err) ?? []
  expect((await replay('--resume', id, '--dry-run')).code).toBe(2)
  expect(await replay('--resume', id)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^2 published, 0 pending/u),
  })
  expect((await litebus([...options, 'audit'])).out).toMatch(/replay\s+\S+\s+2\s+ada\s+lost/u)
})
