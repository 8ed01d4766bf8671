import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl } from '../postgres-fixture.ts'

/** A pool whose server says that it is another one. */
function poolOf(version: string, versionNumber: string): pg.Pool {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  pool.on('connect', (client) => {
    const query = client.query.bind(client) as (statement: { readonly text: string }) => Promise<unknown>
    const answer = (statement: { readonly text: string }): Promise<unknown> =>
      statement.text.includes('version()')
        ? Promise.resolve({ rows: [[version, versionNumber, 'UTF8']], command: 'SELECT' })
        : query(statement)
    Object.assign(client, { query: answer })
  })
  return pool
}

it.each([
  [
    'CockroachDB CCL v25.2.1 (x86_64-pc-linux-gnu, built 2025/05/28, go1.23.7)',
    '130000',
    'found CockroachDB, which is not supported',
  ],
  [
    'PostgreSQL 15.12-YB-2025.1.0.0-b0 on x86_64-pc-linux-gnu, compiled by clang version 17.0.6',
    '150012',
    'found YugabyteDB, which is not supported',
  ],
  ['PostgreSQL 14.20 on x86_64-pc-linux-gnu, compiled by gcc', '140020', 'found PostgreSQL 14.20: update'],
])('refuses %s', async (version, versionNumber, text) => {
  const pool = poolOf(version, versionNumber)
  await using storage = postgresStorage({ pool, listen: false })
  const refused = { code: 'STORE_UNAVAILABLE', message: expect.stringContaining(text) as unknown }
  await expect(storage.inbox.probe()).rejects.toMatchObject(refused)
  await expect(storage.schema.migrate()).rejects.toMatchObject(refused)
  await pool.end()
})
