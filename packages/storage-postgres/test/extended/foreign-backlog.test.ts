import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { LeaseRequest, NewMessage } from '@litebus/core/adapter'
import pg from 'pg'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const backlog = process.env['LITEBUS_LONG'] === '1' ? 100_000 : 20_000
const body = Buffer.from('{}')

type Case = readonly [string, Partial<NewMessage>, Partial<LeaseRequest>]

const cases: readonly Case[] = [
  ['the default group', { group: 'default' }, { group: 'default' }],
  ['another group', { group: 'mail' }, { group: 'mail' }],
  ['a limited group', { group: 'api' }, { group: 'api', globalConcurrency: 1 }],
  ['another contract, with a filter', { contractName: 'reset' }, { contracts: ['reset'] }],
  ['a handled version', { contractVersion: 2 }, { handles: [{ name: 'report', versions: [2] }] }],
  ['a contract that nobody handles', { contractName: 'lost' }, { except: [{ name: 'report' }] }],
  ['another tenant, with a filter', { tenantId: 'z' }, { tenants: ['a', 'z'] }],
  ['another tenant, with fair shares', { tenantId: 'z' }, { fairTenants: true }],
]

describe.each([
  ['without ordering keys', false],
  ['with an ordering key each', true],
])('behind a backlog of messages %s', (_, isKeyed) => {
  const schema = freshSchema()
  /** One session, so that its statistics can be flushed. */
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  const storage = postgresStorage({ pool, schema, listen: false })
  const { inbox } = storage
  const messageOf = (over: Partial<NewMessage> = {}): NewMessage => {
    const id = uuidV7()
    return {
      id,
      idIsNew: true,
      contractName: 'report',
      contractVersion: 1,
      body,
      group: 'bulk',
      tenantId: 'm',
      ...(isKeyed ? { orderingKey: id } : {}),
      ...over,
    }
  }
  const rowsRead = async (): Promise<number> => {
    await pool.query('select pg_stat_force_next_flush()')
    const { rows } = await pool.query<{ read: string }>(
      `select idx_tup_fetch + seq_tup_read as read from pg_stat_user_tables where schemaname = $1 and relname = 'inbox_queue'`,
      [schema],
    )
    return Number(rows[0]?.read)
  }

  beforeAll(async () => {
    await storage.schema.migrate()
    for (let count = 0; count < backlog; count += 5000)
      await inbox.append(Array.from({ length: 5000 }, () => messageOf()))
    await pool.query(`analyze "${schema}".inbox_queue`)
  }, 120_000)

  afterAll(async () => {
    await storage.close()
    await pool.end()
    await dropSchema(schema)
  })

  it.each(cases)(
    'a new message of %s is leased within two batches that read few rows',
    async (_name, over, filter) => {
      const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 5, group: 'bulk', ...filter }
      const leaseNewMessage = async (): Promise<number> => {
        const urgent = messageOf(over)
        await inbox.append([urgent])
        const before = await rowsRead()
        const leased = [...(await inbox.lease(request)).envelopes, ...(await inbox.lease(request)).envelopes]
        await inbox.settle(leased.map(({ lease }) => ({ kind: 'succeeded', lease })))
        expect(leased.map(({ message }) => message.id)).toContain(urgent.id)
        return (await rowsRead()) - before
      }
      // Within a group, rows are skipped by a scan position, which advances only when older transactions have ended.
      await eventually(
        async () => {
          expect(await leaseNewMessage()).toBeLessThan(1000)
        },
        { expectation: 'few rows to be read', timeoutMs: 'group' in filter ? 0 : 60_000, intervalMs: 200 },
      )
    },
    120_000,
  )
})
