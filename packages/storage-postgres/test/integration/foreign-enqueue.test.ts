import { expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger, systemClock } from '@litebus/core'
import { createDatabase } from '../../src/database/database.ts'
import { migrations } from '../../src/schema/migrations.ts'
import { namesOf } from '../../src/schema/names.ts'
import { createSchemaManager } from '../../src/schema/schema-manager.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

it.each([
  ['', 'litebus_enqueue'],
  ['bus_', 'bus_enqueue'],
])(
  'an upgrade with the prefix %j leaves the enqueue of the application alone, and creates %s',
  async (prefix, name) => {
    await using scope = new AsyncDisposableStack()
    const schema = scope.adopt(freshSchema(), dropSchema)
    const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl(), max: 2 }), (open) => open.end())
    const limits = { connectTimeoutMs: 30_000, statementTimeoutMs: 60_000 }
    const database = createDatabase({ pool, clock: systemClock, logger: silentLogger, ...limits })
    const names = namesOf(schema, prefix)
    const defineOwn = (answer: number) =>
      pool.query(
        `create or replace function "${schema}".enqueue(text, jsonb) returns integer language sql as 'select ${String(answer)}'`,
      )
    const call = async (one: string) =>
      (await pool.query(`select "${schema}".${one}('a', '{}') as answer`)).rows as unknown

    await createSchemaManager(database, names, migrations.slice(0, 4)).migrate()
    await defineOwn(1)
    const manager = createSchemaManager(database, names, migrations)
    await manager.migrate()
    await defineOwn(2)

    expect(await call('enqueue')).toEqual([{ answer: 2 }])
    expect(await call(name)).toEqual([{ answer: expect.any(String) }])
    expect(await manager.validate()).toEqual({ valid: true, faults: [] })
    const rights = await pool.query(
      "select has_function_privilege('public', $1::regproc, 'execute') as open",
      [`"${schema}".${name}`],
    )
    expect(rights.rows).toEqual([{ open: false }])
  },
)
