import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const query = `select current_setting('tcp_keepalives_idle') || '/' || current_setting('tcp_keepalives_interval') as value`

it.each(['its own', "the application's"])(
  'handlers have a keepalive on %s pool, and leave none in that of the application',
  async (kind) => {
    await using scope = new AsyncDisposableStack()
    const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl(), max: 2 }), (own) => own.end())
    const before = (await pool.query(query)).rows
    const source = kind === 'its own' ? { connection: databaseUrl() } : { pool }
    const { inbox } = scope.use(postgresStorage({ ...source, schema, listen: false }))
    const seen: unknown[] = []
    for (const owner of ['plain-name_1', "o'clock \\ é\n"]) {
      await inbox.append([
        { id: crypto.randomUUID(), contractName: 'c', contractVersion: 1, body: Buffer.of() },
      ])
      for (const { lease } of (await inbox.lease({ owner, limit: 1, leaseMs: 600_000, maxAttempts: 5 }))
        .envelopes)
        seen.push(
          await inbox.completeInTransaction(lease, async (transaction) => {
            seen.push((await transaction.query(query)).rows[0])
          }),
        )
    }
    expect(seen).toEqual([{ value: '20/4' }, 'applied', { value: '20/4' }, 'applied'])
    for (const { rows } of await Promise.all([pool.query(query), pool.query(query)]))
      expect(rows).toEqual(before)
  },
)
