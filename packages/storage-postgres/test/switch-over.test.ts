import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage, type PostgresStorage } from '../src/index.ts'
import { idsOf, messagesOf } from './gated-lease.ts'
import { databaseUrl, dropSchema, freshSchema } from './postgres-fixture.ts'

const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 3 }

let schema: string
let pool: pg.Pool
let storage: PostgresStorage

describe('a process that runs through a switch-over, after retention has freed the first positions', () => {
  beforeEach(async () => {
    schema = freshSchema()
    pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
    storage = postgresStorage({ pool, schema, listen: false })
    await storage.schema.migrate()
    const { inbox } = storage
    for (let round = 0; round < 8; round += 1) {
      await inbox.append(messagesOf('key', 2))
      const { envelopes } = await inbox.lease(request)
      await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    }
    await inbox.runRetention({ retentionMs: 0, dedupRetentionMs: 0, limit: 10 })
    // The position of the key, as it is when no other transaction of the server holds it back.
    await pool.query(`update "${schema}".inbox_lane set safe_from = run_from`)
    await pool.query(`select setval('"${schema}".inbox_sequence', 1, false)`)
  })

  afterEach(async () => {
    await storage.close()
    await pool.end()
    await dropSchema(schema)
  })

  it('refuses writes once it has looked for work there', async () => {
    await storage.inbox.lease(request)
    await storage.inbox.lease(request).catch(() => undefined)
    await expect(storage.outbox.append(messagesOf('key', 1))).rejects.toThrow('schema.migrate()')
  })

  it('has what it wrote before that found after the migration', async () => {
    const written = messagesOf('key', 1)
    await storage.inbox.append(written)
    await storage.schema.migrate()
    expect(idsOf((await storage.inbox.lease(request)).envelopes)).toEqual(written.map(({ id }) => id))
  })
})
