import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core'
import { Pool } from 'pg'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

it('plans a replay across a gap in the sequence, reports that it has stalled, and resumes it', async () => {
  await using scope = new AsyncDisposableStack()
  const {
    storage: { outbox },
    options,
    url,
  } = scope.use(await openDatabase())
  const pool = scope.adopt(new Pool({ connectionString: url }), (own) => own.end())
  const replay = (...args: string[]) => litebus([...options, 'replay', ...args], { env: { USER: 'ada' } })
  const relay = async () => {
    const { envelopes } = await outbox.lease({ owner: 'w', limit: 9, leaseMs: 60_000, maxAttempts: 9 })
    await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    return envelopes.length
  }
  const event = { contractName: 'placed', contractVersion: 1, topic: 'stream:orders', body: Buffer.from('1') }
  await outbox.append([{ id: uuidV7(), ...event }])
  await pool.query('select setval($1, 10000000000)', [`${String(options[3])}.outbox_sequence`])
  await outbox.append([{ id: uuidV7(), ...event }])
  await relay()

  const filter = ['--stream', 'orders', '--from', '1h']
  expect((await replay(...filter, '--dry-run')).out).toMatch(
    /^2 messages to replay.*without an inbox get duplicates/su,
  )
  for (const wrong of [filter, ['--reason', 'lost'], ['--resume', 'x'], ['--resume', uuidV7()]])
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
