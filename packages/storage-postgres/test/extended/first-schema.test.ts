import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { migrateToRelease } from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const role = `litebus_role_${schema.slice(-12)}`
const pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
let storage: PostgresStorage

/** What the first version stored for one message, besides the message itself. */
const states = {
  waiting: { queue: '{}' },
  delayed: { queue: `{"due_at": "2999-01-01"}` },
  leased: {
    queue: `{"lease_expires_at": "2999-01-01", "generation": 7, "attempts": 1, "owner": "old"}`,
  },
  abandoned: {
    queue: `{"lease_expires_at": "2020-01-01", "generation": 8, "attempts": 1, "owner": "old"}`,
  },
  suspect: { queue: `{"due_at": "2020-01-01", "attempts": 1, "suspect": true}` },
  failed: {
    queue: `{"due_at": "2020-01-01", "attempts": 2, "first_failure_at": "2020-01-01",
      "failures": [{"n": 1, "c": "TIMEOUT", "k": "SLOW", "t": 1577836800000}]}`,
  },
  keyed: { queue: `{"lane": "0|key"}`, key: 'key' },
  parked: {
    dead: `{"attempts": 3, "blocks": true, "category": "REJECTED", "code": "NO", "ended_at": "2020-01-01",
      "failures": [{"n": 3, "c": "REJECTED", "k": "NO", "t": 1577836800000}]}`,
  },
  succeeded: { done: `{"ended_at": "2020-01-01", "payload_deleted": false}` },
} as const

type Name = keyof typeof states
const ids = Object.fromEntries(Object.keys(states).map((name) => [name, uuidV7()])) as Record<Name, string>

beforeAll(async () => {
  await migrateToRelease(1, { pool, schema })
  await pool.query(`create role ${role}; grant usage on schema "${schema}" to ${role};
    grant select, insert, update, delete on all tables in schema "${schema}" to ${role};
    revoke execute on all functions in schema "${schema}" from public;
    grant execute on all functions in schema "${schema}" to ${role}`)
  for (const [name, stored] of Object.entries(states)) {
    const { rows } = await pool.query<{ seq: string }>(
      `insert into "${schema}".inbox_message
        (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, idempotency_key, body, body_digest)
      values (nextval('"${schema}".inbox_sequence'), now(), 1, $1, '', $2, $3, $2, '{}', sha256('{}')) returning seq`,
      [ids[name as Name], name, 'key' in stored ? stored.key : null],
    )
    for (const table of ['queue', 'dead', 'done'] as const) {
      const row = (stored as Partial<Record<typeof table, string>>)[table]
      if (row === undefined) continue
      const given = { ...(JSON.parse(row) as object), seq: rows[0]?.seq }
      const columns = Object.keys(given).join(', ')
      await pool.query(
        `insert into "${schema}".inbox_${table} (${columns})
        select ${columns} from jsonb_populate_record(null::"${schema}".inbox_${table}, $1)`,
        [given],
      )
    }
  }
  storage = postgresStorage({ pool, schema, listen: false })
})

afterAll(async () => {
  await storage.close()
  await pool.query(`drop owned by ${role}; drop role ${role}`)
  await dropSchema(schema)
  await pool.end()
})

describe('a database of the first version', () => {
  it('is refused before it is migrated', async () => {
    await expect(storage.inbox.probe()).rejects.toThrow('expected schema')
    await expect(storage.inbox.probe()).rejects.toThrow('found 1: migrate first')
  })

  it('keeps every message in its state', async () => {
    expect(await storage.schema.migrate()).toEqual({ installed: 11, expected: 11 })
    expect(await storage.schema.validate()).toEqual({ valid: true, faults: [] })
    const { records } = await storage.inbox.query({})
    expect(Object.fromEntries(records.map(({ message, state }) => [message.contractName, state]))).toEqual({
      waiting: 'awaiting',
      delayed: 'awaiting',
      leased: 'leased',
      abandoned: 'retryScheduled',
      suspect: 'retryScheduled',
      failed: 'retryScheduled',
      keyed: 'awaiting',
      parked: 'parked',
      succeeded: 'succeeded',
    })
    expect((await storage.inbox.get(ids.failed))?.failures).toEqual([
      { attempt: 1, category: 'TIMEOUT', code: 'SLOW', at: new Date('2020-01-01') },
    ])
  })

  it('refuses packages of the first version', async () => {
    // They accept the schema only if its highest version is their own.
    const { rows } = await pool.query(`select max(version)::int as version from "${schema}".migration`)
    expect(rows).toEqual([{ version: 11 }])
  })

  it('grants the new objects, except enqueue, to the roles that had the old ones', async () => {
    const { rows } = await pool.query(
      `select has_table_privilege($1, '"${schema}".owner', 'select, insert, update, delete') as may,
        (select bool_and(has_function_privilege($1, p.oid, 'execute')) from pg_proc p
          where p.pronamespace = '"${schema}"'::regnamespace and p.proname <> 'enqueue') as calls`,
      [role],
    )
    expect(rows).toEqual([{ may: true, calls: true }])
  })

  it('keeps its idempotency keys and ids', async () => {
    const again = (name: Name) => ({
      id: uuidV7(),
      contractName: name,
      contractVersion: 1,
      idempotency: { key: name },
      body: Buffer.from('{}'),
    })
    const results = await storage.inbox.append([again('succeeded'), again('parked'), again('waiting')])
    expect(results.map(({ status, receipt }) => [status, receipt.id])).toEqual([
      ['existing', ids.succeeded],
      ['existing', ids.parked],
      ['existing', ids.waiting],
    ])
  })

  it('leases due messages, and those whose lease was lost', async () => {
    const done = new Map<string, boolean>()
    const request = { owner: 'w', limit: 100, leaseMs: 60_000, maxAttempts: 5 }
    const held = { id: ids.leased, owner: 'old', generation: '7' }
    const { rows } = await pool.query<{ seq: string }>(
      `select seq from "${schema}".inbox_message where id = $1`,
      [ids.leased],
    )
    const lease = { ...held, sequence: rows[0]?.seq ?? '' }
    expect(await storage.inbox.settle([{ kind: 'succeeded', lease }])).toEqual(['applied'])
    await storage.inbox.requeue({ states: ['parked'] })
    const expected = ['waiting', 'abandoned', 'suspect', 'failed', 'keyed', 'parked'] as const
    for (let calls = 0; done.size < expected.length && calls < 10_000; calls += 1) {
      const { envelopes } = await storage.inbox.lease(request)
      for (const { message, suspect } of envelopes) done.set(message.contractName, suspect)
      await storage.inbox.settle(envelopes.map((envelope) => ({ kind: 'succeeded', lease: envelope.lease })))
    }
    expect(Object.fromEntries(done)).toEqual(
      Object.fromEntries(expected.map((name) => [name, name === 'suspect'])),
    )
  })
})
