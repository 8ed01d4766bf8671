import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import pg from 'pg'
import type { NewMessage } from '@litebus/core/adapter'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })

/* SHA-256 of {"orderId":7}, as retention leaves it behind. */
const digest = '4a4b74acc4f74609ee79b118ed5d83e1c52ba2ad33c8661ce3020a26ba10270c'
const ids = {
  waiting: '01900000-0000-7000-8000-000000000001',
  succeeded: '01900000-0000-7000-8000-000000000002',
  stripped: '01900000-0000-7000-8000-000000000003',
}

/** Rows as the first released version has written them, column by column. */
beforeAll(async () => {
  const client = new pg.Client({ connectionString: databaseUrl() })
  await client.connect()
  const row = (seq: number, id: string, body: string): string =>
    `(${String(seq)}, '2026-12-01T00:00:00Z', 1, '${id}', '', 'order-placed', 'ingress:orders:${String(seq)}', ${body})`
  const stored = `convert_to('{"orderId":7}', 'UTF8'), null`
  await client.query(`insert into "${schema}".inbox_message
      (seq, created_at, contract_version, id, tenant, contract_name, idempotency_key, body, body_digest) values
      ${row(1, ids.waiting, stored)}, ${row(2, ids.succeeded, stored)}, ${row(3, ids.stripped, `null, '\\x${digest}'`)};
    insert into "${schema}".inbox_queue (seq) values (1);
    insert into "${schema}".inbox_done (seq, ended_at, payload_deleted) values (2, now(), false), (3, now(), true);
    select setval('"${schema}".inbox_sequence', 3)`)
  await client.end()
})

afterAll(async () => {
  await storage.close()
})

it.each(Object.entries(ids))('deduplicates a redelivery of a message that was %s', async (_, id) => {
  const place = Object.values(ids).indexOf(id) + 1
  const message: NewMessage = {
    id,
    contractName: 'order-placed',
    contractVersion: 1,
    body: Buffer.from('{"orderId":7}'),
    idempotency: { key: `ingress:orders:${String(place)}` },
  }
  expect(await storage.inbox.append([message])).toMatchObject([{ status: 'existing', receipt: { id } }])
  await expect(storage.inbox.append([{ ...message, contractName: 'order-cancelled' }])).rejects.toMatchObject(
    {
      code: 'IDEMPOTENCY_CONFLICT',
    },
  )
})

it('finds the rows of version 3 beside new ones, by group and by id', async () => {
  const [old, recent] = [randomUUID(), randomUUID()]
  const fields = { group: 'mail', correlationId: 'a "b"', causationId: 'c\0', sourceId: 'd' }
  await using scope = new AsyncDisposableStack()
  const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl() }), (own) => own.end())
  // Version 3 wrote these fields only into the metadata, and the group also into the queue.
  await pool.query(
    `with written as (
      insert into "${schema}".inbox_message (seq, created_at, contract_version, id, tenant, contract_name, metadata, body)
      values (nextval('"${schema}".inbox_sequence'), now(), 1, $1, '', 'job', $2, '') returning seq
    ) insert into "${schema}".inbox_queue (seq, group_name) select seq, 'mail' from written`,
    [old, JSON.stringify(fields)],
  )
  await storage.inbox.append([
    { ...fields, id: recent, contractName: 'job', contractVersion: 1, body: Buffer.of() },
  ])
  const { rows } = await pool.query(
    `select group_name, correlation_id, source_id from "${schema}".inbox_message where group_name is not null`,
  )
  expect(rows).toEqual([{ group_name: 'mail', correlation_id: 'a "b"', source_id: 'd' }])
  const { records } = await storage.inbox.query({ groups: ['mail'] })
  expect(records.map(({ message }) => message.id)).toEqual([old, recent])
  for (const field of ['correlationId', 'causationId', 'sourceId'] as const) {
    const found = await storage.operations.find('inbox', { text: fields[field], by: [field] }, { limit: 10 })
    expect(found.map(({ item }) => item.id)).toEqual([recent, old])
  }
})
