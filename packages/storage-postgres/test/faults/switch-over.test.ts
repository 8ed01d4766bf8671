import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger } from '@litebus/core'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { idsOf, messagesOf } from '../gated-lease.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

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
      await inbox.append(messagesOf('key', 8))
      const { envelopes } = await inbox.lease(request)
      await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    }
    await inbox.runRetention({ retentionMs: 0, dedupRetentionMs: 0, limit: 10 })
    // The position of the key, as it is when no other transaction of the server holds it back.
    const { rowCount } = await pool.query(`update "${schema}".inbox_lane set safe_from = run_from`)
    if (rowCount !== 1) throw new Error('expected the key to have a lane row')
    await pool.query(`select setval('"${schema}".inbox_sequence', 1, false)`)
  })

  afterEach(async () => {
    await storage.close()
    await pool.end()
    await dropSchema(schema)
  })

  it('refuses writes once it has polled the new server', async () => {
    await storage.inbox.lease(request)
    await storage.inbox.lease(request).catch(() => undefined)
    await expect(storage.outbox.append(messagesOf('key', 1))).rejects.toThrow('schema.migrate()')
  })

  it('has its earlier writes leased after the migration', async () => {
    const written = messagesOf('key', 1)
    await storage.inbox.append(written)
    await storage.schema.migrate()
    expect(idsOf((await storage.inbox.lease(request)).envelopes)).toEqual(written.map(({ id }) => id))
  })
})

await describeWithServices('a process that only writes', ['startPostgresNode'], (services) => {
  it('lets nothing overtake its key on a server whose sequence is behind, and goes on after a restart', async () => {
    await using scope = new AsyncDisposableStack()
    const node = scope.use(await services.startPostgresNode())
    // No connection outlives its statement, so none is lost with the server.
    const pool = scope.adopt(new pg.Pool({ connectionString: node.url, maxUses: 1 }), (one) => one.end())
    const open = () => scope.use(postgresStorage({ pool, listen: false, logger: silentLogger }))
    const [restarted, single, batch, within] = [open(), open(), open(), open()]
    await restarted.schema.migrate()
    // The first positions are free, as after retention.
    await pool.query(`select setval('litebus.outbox_sequence', 1000)`)
    const written: string[] = []
    const write = async ({ outbox }: PostgresStorage, count: number, options = {}) => {
      const messages = messagesOf('key', count)
      const results = await outbox.append(messages, options)
      written.push(...messages.map(({ id }) => id))
      return results[0]?.receipt
    }
    for (const writer of [restarted, single, batch, within]) await write(writer, 1)

    await node.restart()
    // As an operator sets it by hand: ahead, and not called yet.
    await pool.query(`select setval('litebus.outbox_sequence', 2000, false)`)
    const receipt = await write(restarted, 1)
    await write(restarted, 2)
    expect(await restarted.outbox.get(String(receipt?.id))).toMatchObject({
      message: { createdAt: receipt?.createdAt },
    })

    await pool.query(`select setval('litebus.outbox_sequence', 1, false)`)
    const behind = {
      code: 'STORE_UNAVAILABLE',
      message: expect.stringContaining('schema.migrate()') as unknown,
    }
    await expect(write(single, 1)).rejects.toMatchObject(behind)
    await expect(write(batch, 2)).rejects.toMatchObject(behind)
    const transaction = await pool.connect()
    try {
      await transaction.query('begin')
      await expect(write(within, 1, { transaction })).rejects.toMatchObject(behind)
      await transaction.query('commit')
    } finally {
      transaction.release()
    }

    await restarted.schema.migrate()
    await write(single, 1)
    const { rows } = await pool.query<{ id: string }>('select id from litebus.outbox_message order by seq')
    expect(rows.map(({ id }) => id)).toEqual(written)
  })
})
