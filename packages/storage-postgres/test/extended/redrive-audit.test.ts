import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import type { RedriveRecord } from '@litebus/core/adapter'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
let storage: PostgresStorage

beforeAll(async () => {
  storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
  await storage.schema.migrate()
})

afterAll(async () => {
  await storage.close()
  await dropSchema(schema)
})

const record = (index: number, over: Partial<RedriveRecord> = {}): RedriveRecord => ({
  redriveId: 'r1',
  at: new Date(1_800_000_000_000 + index),
  approver: "o'neill",
  reason: 'the "warehouse" is open, {again}',
  place: 'orders.dead',
  letterId: String(index),
  messageId: `m${String(index)}`,
  groupId: 'abcd',
  step: 'settled',
  ...over,
})

async function all(records: AsyncIterable<RedriveRecord>): Promise<readonly RedriveRecord[]> {
  const read: RedriveRecord[] = []
  for await (const one of records) read.push(one)
  return read
}

it('finds messages and counts redrives by index, however long it is', async () => {
  const place = 'many'
  const many = Array.from({ length: 3000 }, (_, index) =>
    record(index, {
      place,
      target: 'orders',
      redriveId: `r${String(index % 3)}`,
      groupId: `g${String(index % 2)}`,
    }),
  )
  await storage.redriveAudit.append([...many, record(9000, { place, groupId: 'g2', step: 'intended' })])
  const client = new pg.Client({ connectionString: databaseUrl() })
  await client.connect()
  const explained = async (condition: string): Promise<string> =>
    JSON.stringify(
      (
        await client.query(
          `explain select step from "${schema}".redrive where place = 'many' and ${condition}`,
        )
      ).rows,
    )
  await client.query(`analyze "${schema}".redrive`)
  expect(await explained("message_id = any ('{m7,m8}')")).toContain('redrive_message')
  expect(await explained("group_id = 'g9' and step = 'settled'")).toContain('redrive_group')
  await client.end()
})

describe.each([
  ['an empty table', []],
  ['another place', Array.from({ length: 3000 }, (_, index) => record(index))],
  ['two messages', Array.from({ length: 36 }, (_, index) => record(index % 2, { place: 'inbox' }))],
])('with statistics from %s', (_name, earlier) => {
  const own = freshSchema()
  const table = `"${own}".redrive`
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  const counted = postgresStorage({ pool, schema: own, listen: false })
  const audit = counted.redriveAudit
  const current = { redriveId: 'r2', place: 'inbox' }
  const records = Array.from({ length: 20_000 }, (_, index) => record(index, current))
  const messageIds = records.slice(0, 1000).map(({ messageId }) => messageId)

  beforeAll(async () => {
    await counted.schema.migrate()
    await pool.query(`alter table ${table} set (autovacuum_enabled = off)`)
    await audit.append(earlier)
    await pool.query(`analyze ${table}`)
    await audit.append(records)
  })
  afterAll(async () => {
    await counted.close()
    await pool.end()
    await dropSchema(own)
  })

  async function rowsRead() {
    await pool.query('select pg_stat_force_next_flush()')
    const { rows } = await pool.query<{ read: string }>(
      'select idx_tup_fetch + seq_tup_read as read from pg_stat_user_tables where relid = $1::regclass',
      [table],
    )
    return Number(rows[0]?.read)
  }

  it.each([
    ['reading a redrive', records.length, () => all(audit.read(current))],
    ['reading some messages', messageIds.length, () => all(audit.read({ place: 'inbox', messageIds }))],
    ['setting outcomes', messageIds.length, () => audit.setOutcome({ ...current, messageIds }, 'COMPLETED')],
  ])('%s visits rows in proportion to its result', async (_, wanted, work) => {
    const before = await rowsRead()
    await work()
    const visited = (await rowsRead()) - before
    expect(visited).toBeGreaterThanOrEqual(wanted)
    expect(visited).toBeLessThan(4 * wanted)
  })
})
