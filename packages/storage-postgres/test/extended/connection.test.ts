import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger, systemClock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { eventually, startTcpProxy } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

describe('a storage', () => {
  const message = () => ({ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })

  it('is not healthy for a role that may do nothing, and warns of a pool of one', async () => {
    const schema = freshSchema()
    const role = `litebus_role_${schema.slice(-12)}`
    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (text: string) => warnings.push(text) }
    const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
    await using storage = postgresStorage({ pool, schema, listen: false, logger })
    await storage.schema.migrate()
    await storage.inbox.append([message()])
    const [leased] = (await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 }))
      .envelopes
    if (leased === undefined) throw new Error('expected a message')
    await storage.inbox.completeInTransaction(leased.lease, () => Promise.resolve())
    expect(warnings).toEqual([expect.stringContaining('pool of one connection')])
    await storage.inbox.probe()
    await pool.query(`create role ${role}; grant usage on schema "${schema}" to ${role};
      grant select on all tables in schema "${schema}" to ${role};
      grant select on all sequences in schema "${schema}" to ${role}; set role ${role}`)
    await expect(storage.inbox.probe()).rejects.toMatchObject({
      code: 'STORE_UNAVAILABLE',
      message: expect.stringContaining('insert and update') as unknown,
    })
    await pool.query(`reset role; drop owned by ${role}; drop role ${role}`)
    await pool.end()
    await dropSchema(schema)
  })

  it('closes soon although the database does not answer', async () => {
    const schema = freshSchema()
    await using proxy = await startTcpProxy({ port: Number(new URL(databaseUrl()).port) })
    const waits: number[] = []
    const clock = {
      ...systemClock,
      schedule: (ms: number, run: () => void) => {
        waits.push(ms)
        return systemClock.schedule(ms, run)
      },
    }
    const storage = postgresStorage({ connection: proxy.through(databaseUrl()), schema, clock })
    await storage.schema.migrate()
    const stop = new AbortController()
    const waiting = storage.inbox.waitForWork(stop.signal, 60_000)
    const reader = new pg.Client({ connectionString: databaseUrl() })
    await reader.connect()
    // The first wait starts to listen; a later one asks for notifications.
    await eventually(
      async () => {
        const short = new AbortController()
        setTimeout(() => {
          short.abort()
        }, 20)
        await storage.inbox.waitForWork(short.signal, 20).catch(() => undefined)
        const { rows } = await reader.query(`select 1 from "${schema}".sleeper`)
        expect(rows).toHaveLength(1)
      },
      { expectation: 'the process to ask for notifications' },
    )
    stop.abort()
    await waiting.catch(() => undefined)
    proxy.stall()
    waits.length = 0
    await storage.close()
    expect(waits.filter((ms) => ms === 1000).length).toBeGreaterThan(0)
    proxy.resume()
    proxy.cut()
    await reader.end()
    await dropSchema(schema)
  })
})
