import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { migrateToRelease } from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { databaseUrl, freshSchema } from '../postgres-fixture.ts'

it.each([
  { by: 'a superuser', rights: 'superuser', mayCreate: false, isScript: false, ownsAll: true },
  { by: 'a member of its role, with a script', rights: '', mayCreate: true, isScript: true, ownsAll: true },
  { by: 'the only role that may create', rights: '', mayCreate: false, isScript: false, ownsAll: false },
])(
  'an application keeps its rights in an upgrade by $by',
  async ({ rights, mayCreate, isScript, ownsAll }) => {
    await using scope = new AsyncDisposableStack()
    const schema = freshSchema()
    const [app, admin] = [`${schema}_App`, `${schema}_admin`]
    const poolOf = (role: string) =>
      scope.adopt(new pg.Pool({ connectionString: databaseUrl(), options: `-c role=${role}` }), (pool) =>
        pool.end(),
      )
    const root = poolOf('none')
    await root.query(`create role "${app}"; create role ${admin} ${rights} in role "${app}";
    create schema ${schema} authorization ${admin}; grant all on schema ${schema} to "${app}";
    alter default privileges for role ${admin} revoke execute on functions from public`)
    scope.defer(async () => {
      await root.query(`drop owned by ${admin}, "${app}" cascade; drop role ${admin}, "${app}"`)
    })
    const [pool, adminPool] = [poolOf(app), poolOf(admin)]
    await migrateToRelease(3, { pool, schema })
    if (!mayCreate) await root.query(`revoke create on schema ${schema} from "${app}"`)
    await adminPool.query(`create table ${schema}.salaries ()`)

    const { schema: manager } = scope.use(postgresStorage({ pool: adminPool, schema, listen: false }))
    await (isScript ? adminPool.query(await manager.sql()) : manager.migrate())

    const storage = scope.use(postgresStorage({ pool, schema, listen: false }))
    expect(await storage.schema.validate()).toEqual({ valid: true, faults: [] })
    await storage.inbox.append([
      { id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') },
    ])
    expect(
      (await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 1000, maxAttempts: 1 })).envelopes,
    ).toHaveLength(1)
    const { rows } = await pool.query<{ name: string; usable: boolean }>(
      `select relname as name, has_table_privilege(oid, 'delete') as usable from pg_class where relowner = $1::regrole and relkind = 'r'
      union all select proname, has_function_privilege(oid, 'execute') from pg_proc where proowner = $1::regrole`,
      [admin],
    )
    expect(ownsAll ? rows : rows.filter(({ usable }) => !usable)).toEqual([
      { name: 'salaries', usable: false },
    ])
  },
)
