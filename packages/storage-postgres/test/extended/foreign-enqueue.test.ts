import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { migrateToRelease } from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

it.each([
  { version: 0, tablePrefix: '', isOlder: true, name: 'litebus_enqueue' },
  { version: 4, tablePrefix: '', isOlder: false, name: 'litebus_enqueue' },
  { version: 4, tablePrefix: 'bus_', isOlder: false, name: 'bus_enqueue' },
  { version: 5, tablePrefix: '', isOlder: true, name: 'litebus_enqueue' },
])(
  'a migration from version $version leaves the enqueue of the application alone, and installs $name',
  async ({ version, tablePrefix, isOlder, name }) => {
    await using scope = new AsyncDisposableStack()
    const schema = scope.adopt(freshSchema(), dropSchema)
    const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl(), max: 2 }), (open) => open.end())
    const defineOwn = (answer: number) =>
      pool.query(
        `create or replace function "${schema}".enqueue(text, jsonb) returns integer language sql as 'select ${String(answer)}'`,
      )
    const call = async (one: string) =>
      (await pool.query(`select "${schema}".${one}('a', '{}') as answer`)).rows as unknown

    await pool.query(`create schema ${schema}`)
    if (isOlder) await defineOwn(1)
    if (version > 0) await migrateToRelease(version, { pool, schema, tablePrefix })
    await defineOwn(1)
    const manager = scope.use(postgresStorage({ pool, schema, tablePrefix, listen: false })).schema
    await manager.migrate()
    await defineOwn(2)

    expect(await call('enqueue')).toEqual([{ answer: 2 }])
    expect(await call(name)).toEqual([{ answer: expect.any(String) }])
    expect(await call(`${tablePrefix}enqueue_jsonb`)).toEqual([{ answer: expect.any(String) }])
    expect(await manager.validate()).toEqual({ valid: true, faults: [] })
    const rights = await pool.query(
      "select has_function_privilege('public', $1::regproc, 'execute') as open",
      [`"${schema}".${name}`],
    )
    expect(rights.rows).toEqual([{ open: false }])
  },
)
