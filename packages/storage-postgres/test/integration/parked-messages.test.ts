import { afterAll, beforeEach, expect, it } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 3 }
const message = (over: Partial<NewMessage> = {}): NewMessage => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
  ...over,
})

beforeEach(() =>
  pool.query(`truncate "${schema}".inbox_message, "${schema}".inbox_queue, "${schema}".inbox_dead`),
)

afterAll(async () => {
  await pool.end()
})

it.each([{}, { orderingKey: 'k' }])(
  'parks and reports an unreadable row, and leases the others (%j)',
  async (over) => {
    await using storage = postgresStorage({ pool, schema, listen: false })
    const { inbox } = storage
    const [damaged, sound] = [message(over), message()]
    await inbox.append([damaged, sound])
    await pool.query(`update "${schema}".inbox_message set metadata = 'topic=a' where id = $1`, [damaged.id])
    const batch = await inbox.lease(request)
    expect(batch.envelopes.map((envelope) => envelope.message.id)).toEqual([sound.id])
    const failure = { category: 'DESERIALIZATION', code: 'ROW_UNREADABLE' }
    expect(batch).toMatchObject({
      parked: 1,
      parkedMessages: [{ id: damaged.id, contractName: 'a', ...failure }],
    })
    const { records } = await inbox.query({ states: ['parked'] })
    expect(records).toMatchObject([{ message: { id: damaged.id }, failures: [failure] }])
  },
)

it('reads a message with an invalid trace, and omits the trace', async () => {
  await using storage = postgresStorage({ pool, schema, listen: false })
  const written = message()
  await storage.inbox.append([written])
  await pool.query(`update "${schema}".inbox_message set trace = '00-' where id = $1`, [written.id])
  const [envelope] = (await storage.inbox.lease(request)).envelopes
  expect(envelope?.message).toMatchObject({ id: written.id })
  expect(envelope?.message.trace).toBeUndefined()
})

it.each([{}, { orderingKey: 'k' }])(
  'reports the messages that it parks for expired leases (%j)',
  async (over) => {
    await using storage = postgresStorage({ pool, schema, listen: false })
    const { inbox } = storage
    const written = message(over)
    await inbox.append([written])
    await inbox.lease({ ...request, owner: 'dead', leaseMs: 20 })
    await eventually(
      async () => {
        expect(await inbox.lease({ ...request, maxAttempts: 1 })).toMatchObject({
          parked: 1,
          parkedMessages: [{ id: written.id, contractName: 'a', code: 'LEASE_EXPIRED' }],
        })
      },
      { expectation: 'the lease to run out' },
    )
  },
)
