import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresTransport } from '../src/index.ts'

const service = { service: 'orders', publishes: [], subscribes: [], sendsTo: [], receivesCommands: true }

it.each([
  { connection: 'postgres://orders:secret@127.0.0.1:6000/shared' },
  { connection: '"host=127.0.0.1 port=6000 dbname=shared password=secret"' },
  { pool: new pg.Pool({ host: '127.0.0.1', port: 6000, database: 'shared', password: 'secret' }) },
])('names its server, database and schema without credentials (%#)', async (options) => {
  await using transport = postgresTransport({ ...options, schema: 'queues' })
  expect(transport.topologyOf?.(service).address?.()).toBe('["127.0.0.1",6000,"shared","queues"]')
})
