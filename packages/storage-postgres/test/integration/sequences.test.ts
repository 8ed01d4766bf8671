import { afterAll, afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
const message = (over: Partial<NewMessage> = {}): NewMessage => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
  ...over,
})
const request = { owner: 'w', limit: 100, leaseMs: 60_000, maxAttempts: 3 }
const behind = { code: 'STORE_UNAVAILABLE', message: expect.stringContaining('schema.migrate()') as unknown }

describe('sequences that a switch-over has left behind', () => {
  let schema = ''
  let storage: PostgresStorage

  beforeEach(async () => {
    schema = freshSchema()
    storage = postgresStorage({ pool, schema, listen: false })
    await storage.schema.migrate()
    await storage.inbox.append(Array.from({ length: 300 }, () => message({ orderingKey: 'k' })))
    await storage.inbox.lease(request)
  })

  afterEach(() => dropSchema(schema))

  /** What logical replication leaves: every sequence at its start. */
  async function reset(): Promise<void> {
    const names = ['inbox_sequence', 'inbox_generation', 'outbox_sequence', 'dedup_generation']
    for (const name of names) await pool.query(`select setval('"${schema}".${name}', 1, false)`)
  }

  async function lastOf(name: string): Promise<number> {
    const { rows } = await pool.query<{ n: number }>(`select last_value::int as n from "${schema}".${name}`)
    return rows[0]?.n ?? 0
  }

  it('are found by a probe, by the first write and by a validation, and set by a migration', async () => {
    await storage.dedup.claim('key', 60_000)
    await reset()
    await expect(storage.outbox.probe()).rejects.toMatchObject(behind)
    const fresh = postgresStorage({ pool, schema, listen: false })
    await expect(fresh.outbox.append([message()])).rejects.toMatchObject(behind)
    const { valid, faults } = await storage.schema.validate()
    expect(valid).toBe(false)
    expect(faults.map((fault) => /"\.("\w+")/.exec(fault)?.[1])).toEqual([
      '"inbox_sequence"',
      '"inbox_generation"',
      '"dedup_generation"',
    ])
    await storage.schema.migrate()
    expect(await storage.schema.validate()).toEqual({ valid: true, faults: [] })
    expect(await lastOf('inbox_sequence')).toBe(300)
    await storage.outbox.probe()
    expect(await storage.inbox.append([message()])).toMatchObject([{ status: 'inserted' }])
  })

  it('include the sequence of the redrive audit', async () => {
    const record = { redriveId: 'r', at: new Date(), approver: 'a', reason: 'b', place: 'inbox' }
    const write = (): Promise<void> =>
      storage.redriveAudit.append([
        { ...record, letterId: '1', messageId: 'm', groupId: 'g', step: 'settled' },
      ])
    for (let line = 0; line < 3; line += 1) await write()
    await pool.query(`select setval('"${schema}".redrive_id_seq', 1, false)`)
    expect((await storage.schema.validate()).faults).toEqual([expect.stringContaining('redrive_id_seq')])
    await expect(write()).rejects.toMatchObject(behind)
    await storage.schema.migrate()
    await write()
  })

  it('are found by the positions of ordering keys, also where no message is left', async () => {
    await pool.query(`truncate "${schema}".inbox_message, "${schema}".inbox_queue`)
    await reset()
    await expect(storage.inbox.probe()).rejects.toMatchObject(behind)
    await storage.schema.migrate()
    expect(await lastOf('inbox_sequence')).toBeGreaterThanOrEqual(100)
  })

  it('end a write instead of letting it try every position, alone and in a batch', async () => {
    for (const batch of [[message()], [message(), message({ idempotency: { key: 'x' } })]]) {
      await storage.schema.migrate()
      await storage.inbox.probe()
      await reset()
      await expect(storage.inbox.append(batch)).rejects.toMatchObject(behind)
      expect(await lastOf('inbox_sequence')).toBeLessThan(20)
    }
  })

  it("are reported in a caller's transaction, and abort no later one", async () => {
    await reset()
    const client = await pool.connect()
    try {
      const write = (): Promise<unknown> =>
        storage.inbox.append([message({ idIsNew: true })], { transaction: client })
      await client.query('begin')
      await expect(write()).rejects.toMatchObject(behind)
      await client.query('rollback')
      await client.query('begin')
      await expect(write()).rejects.toMatchObject(behind)
      expect((await client.query('select 1 as one')).rows).toEqual([{ one: 1 }])
      await client.query('commit')
      await storage.schema.migrate()
      await client.query('begin')
      await write()
      await client.query('commit')
    } finally {
      client.release(true)
    }
  })

  it('are not falsely reported by a probe during concurrent writes', async () => {
    let isWriting = true
    const writers = Array.from({ length: 2 }, async () => {
      while (isWriting) await storage.outbox.append([message(), message()])
    })
    const probes: unknown[] = []
    for (let probe = 0; probe < 40; probe += 1) {
      probes.push(await storage.outbox.probe().catch((error: unknown) => error))
    }
    isWriting = false
    await Promise.all(writers)
    expect(probes.filter((error) => error !== undefined)).toEqual([])
  })
})

afterAll(() => pool.end())

describe('a message that is neither written nor found', () => {
  it('fails its batch as an outage, which leaves nothing of it in the transaction', async () => {
    const schema = freshSchema()
    await using resources = new AsyncDisposableStack()
    resources.defer(() => dropSchema(schema))
    const storage = resources.use(postgresStorage({ pool, schema, listen: false }))
    await storage.schema.migrate()
    await pool.query(`
      create function "${schema}".swallow() returns trigger language plpgsql as 'begin return null; end';
      create trigger swallow before insert on "${schema}".inbox_message
        for each row when (new.contract_name = 'hidden') execute function "${schema}".swallow()`)
    const transaction = resources.adopt(await pool.connect(), (client) => {
      client.release()
    })
    await transaction.query('begin')
    const written = storage.inbox.append([message(), message({ contractName: 'hidden' })], { transaction })
    await expect(written).rejects.toMatchObject({
      code: 'STORE_UNAVAILABLE',
      message: expect.stringContaining('triggers') as unknown,
    })
    await transaction.query('commit')
    expect((await storage.inbox.query({ limit: 10 })).records).toEqual([])
  })
})
