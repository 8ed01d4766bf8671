import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { namesOf } from '../../src/sql/names.ts'
import { migrateToRelease } from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

it('leaves the search indexes of a large table to the statements that doctor prints', async () => {
  await using scope = new AsyncDisposableStack()
  const schema = scope.adopt(freshSchema(), dropSchema)
  const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl() }), (opened) => opened.end())
  const names = namesOf(schema, '')
  await migrateToRelease(2, { pool, schema })
  await pool.query(`insert into ${names.inbox.message} (seq, id, created_at, tenant, contract_name, contract_version, body, metadata)
    select n, gen_random_uuid(), now(), '', 'a', 1, repeat('1', 1700)::bytea, '{"correlationId":"cart-' || n || '"}'
    from generate_series(1, 40000) n`)

  const { schema: manager, operations } = scope.use(postgresStorage({ pool, schema, listen: false }))
  const remedies = async () =>
    (await operations.diagnose?.([]))
      ?.filter(({ check }) => check === 'schema')
      .flatMap(({ remedy }) => remedy.split('\n')) ?? []
  await manager.migrate()
  expect(
    await operations.find('inbox', { text: 'cart-7', by: ['correlationId'] }, { limit: 9 }),
  ).toHaveLength(1)
  const [, ...statements] = await remedies()
  expect(statements).toEqual(Array(6).fill(expect.stringContaining('create index concurrently "inbox_by_')))
  for (const statement of statements) await pool.query(statement)
  expect(await remedies()).toEqual([])
})
