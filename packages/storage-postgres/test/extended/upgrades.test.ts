import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import {
  migrateToRelease,
  releasedVersions,
  withReleasedStorage,
} from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { postgres, startPostgresNode } from '../../../../integration-tests/support/services/index.ts'
import { spread } from '../../../../integration-tests/support/spread.ts'
import { postgresStorage } from '../../src/index.ts'
import { expectedVersion, migrations } from '../../src/schema/migrations.ts'
import { namesOf } from '../../src/sql/names.ts'
import { releasedChecksums } from '../migration-checksums.ts'
import { freshSchema } from '../postgres-fixture.ts'
import { checksumOf, readDefinitions } from '../schema-definitions.ts'

const server = await postgres()
const valid = { valid: true, faults: [] }

async function open(scope: AsyncDisposableStack) {
  const { url } = scope.use(await server.createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  return { url, pool, storage: scope.use(postgresStorage({ pool, listen: false })) }
}

/** A role that is dropped after the databases that are opened later. */
async function createRole(scope: AsyncDisposableStack): Promise<string> {
  const { pool } = await open(scope)
  const role = freshSchema()
  await pool.query(`create role ${role}`)
  return scope.adopt(role, async () => {
    await pool.query(`drop role ${role}`)
  })
}

/** The definitions, the grants, the storage of columns, and the records of the migrations. */
async function everythingIn({ url, pool }: { url: string; pool: pg.Pool }) {
  const { rows } = await pool.query<object>(`
    select oid::regclass::text, array(select unnest(relacl)::text order by 1)::text from pg_class where relnamespace = 'litebus'::regnamespace
    union all select oid::regprocedure::text, array(select unnest(proacl)::text order by 1)::text from pg_proc where pronamespace = 'litebus'::regnamespace
    union all select relname || '.' || attname, concat_ws(' ', attstattarget, attstorage, attcompression)
      from pg_attribute join pg_class c on c.oid = attrelid where relnamespace = 'litebus'::regnamespace and attnum > 0 and not attisdropped
    union all select version::text, concat_ws(' ', name, oldest, md5(manifest)) from litebus.migration order by 1`)
  return [...(await readDefinitions(url)), ...rows]
}

/** Leaves a succeeded, a leased and a waiting message in the inbox and in the outbox. */
const work = `
  await storage.schema.migrate()
  for (const store of [storage.inbox, storage.outbox]) {
    await store.append([1, 2, 3].map(() => ({ id: crypto.randomUUID(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })))
    const { envelopes } = await store.lease({ owner: 'w', limit: 2, leaseMs: 600_000, maxAttempts: 3 })
    await store.settle([{ kind: 'succeeded', lease: envelopes[0].lease }])
  }
  console.log(JSON.stringify(await storage.schema.validate()))`

describe.each(releasedVersions)('version %i', (version) => {
  it.each(spread(['migrate', 'the script']))(
    'becomes equal to a new installation through %s, and keeps its rows',
    async (way) => {
      await using scope = new AsyncDisposableStack()
      const role = await createRole(scope)
      const [fresh, upgraded] = [await open(scope), await open(scope)]
      const { pool, storage } = upgraded
      for (const site of [fresh, upgraded])
        await site.pool.query(`alter default privileges grant select, insert on tables to ${role}`)
      await fresh.storage.schema.migrate()
      await withReleasedStorage(version, { pool }, work)
      expect(checksumOf(await readDefinitions(upgraded.url))).toBe(releasedChecksums[version])

      const script = await storage.schema.sql()
      expect(script).not.toMatch(/[?\\`]|\$\{/u)
      await (way === 'migrate' ? storage.schema.migrate() : pool.query(script + script))
      expect(await everythingIn(upgraded)).toEqual(await everythingIn(fresh))
      expect(await storage.schema.validate()).toEqual(valid)
      for (const store of [storage.inbox, storage.outbox])
        expect((await store.query({})).records.map(({ state }) => state).sort()).toEqual([
          'awaiting',
          'leased',
          'succeeded',
        ])
      const shared = way === 'migrate' ? upgraded : fresh
      expect(JSON.parse(await withReleasedStorage('previous', { pool: shared.pool }, work))).toEqual(valid)
    },
  )

  it('is migrated after a restore without its rows', async () => {
    await using scope = new AsyncDisposableStack()
    const { pool } = await open(scope)
    await migrateToRelease(version, { pool, tablePrefix: 'p_' })
    await pool.query('delete from litebus.p_migration')
    const { schema } = scope.use(postgresStorage({ pool, tablePrefix: 'p_', listen: false }))
    await (version % 2 === 0 ? pool.query(await schema.sql()) : schema.migrate())
    expect(await schema.version()).toMatchObject({ installed: expectedVersion })
    expect(JSON.parse(await withReleasedStorage('previous', { pool, tablePrefix: 'p_' }, work))).toEqual(
      valid,
    )
  })
})

it('each released upgrade still results in the tables of its release', async () => {
  await using scope = new AsyncDisposableStack()
  const [released, stepped] = [await open(scope), await open(scope)]
  const tablesOf = async (url: string) =>
    (await readDefinitions(url)).filter(({ kind }) => kind !== 'function' && kind !== 'trigger')
  await migrateToRelease(1, { pool: stepped.pool })
  const names = namesOf('litebus', '')
  for (const { version, tables, statements } of migrations.slice(1, releasedVersions.length)) {
    await migrateToRelease(version, { pool: released.pool })
    const newTables = Object.values(tables?.(names) ?? {}).flat()
    for (const text of [...newTables, ...(statements?.(names) ?? [])]) await stepped.pool.query(text)
    expect(await tablesOf(stepped.url)).toEqual(await tablesOf(released.url))
  }
})

it.each([
  'usage on schema litebus to storefront',
  'usage on schema litebus to public',
  'pg_read_all_data to storefront',
])('a role keeps the enqueue that it had through PUBLIC and a grant of %s', async (access) => {
  await using scope = new AsyncDisposableStack()
  // On a shared server, the grants would keep other tests from dropping their roles.
  const { url } = scope.use(await startPostgresNode())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  const storage = scope.use(postgresStorage({ pool, listen: false }))
  const role = 'storefront'
  await pool.query(`create role ${role}`)
  await migrateToRelease(5, { pool })
  await pool.query(`grant execute on function litebus.enqueue to public; grant ${access}`)
  await storage.schema.migrate()
  await pool.query(
    `set local role ${role}; select litebus.enqueue('a', '{}'), litebus.enqueue_jsonb('a', '{}')`,
  )
  const { rows } = await pool.query(
    `select proname from pg_proc where prosecdef and has_function_privilege('public', oid, 'execute')`,
  )
  expect(rows).toEqual([])
})

it('a worker of version 5 may store steps', async () => {
  await using scope = new AsyncDisposableStack()
  const role = await createRole(scope)
  const { pool, storage } = await open(scope)
  await pool.query('alter default privileges revoke execute on functions from public')
  await migrateToRelease(5, { pool })
  await pool.query(
    `grant insert on all tables in schema litebus to ${role}; grant execute on all functions in schema litebus to ${role}`,
  )
  await storage.schema.migrate()
  const { rows } = await pool.query(
    `select has_table_privilege($1, 'litebus.inbox_step', 'insert') as inserts, has_table_privilege($1, 'litebus.inbox_step', 'select') as reads,
      has_function_privilege($1, 'litebus.inbox_save_step'::regproc, 'execute') as saves`,
    [role],
  )
  expect(rows).toEqual([{ inserts: true, reads: false, saves: true }])
})

it.each([
  ['the upgrade', false],
  ['the remedies of doctor for the released upgrade', true],
])('after %s, only readers of payloads can read the values of steps', async (_, isWidened) => {
  await using scope = new AsyncDisposableStack()
  const [monitor, cleaner, reader] = [
    await createRole(scope),
    await createRole(scope),
    await createRole(scope),
  ]
  const { pool, storage } = await open(scope)
  await withReleasedStorage(5, { pool }, work)
  await pool.query(`grant usage on schema litebus to ${monitor}, ${cleaner}, ${reader};
    grant select on all tables in schema litebus to ${monitor}, ${cleaner}, ${reader};
    grant delete on all tables in schema litebus to ${cleaner};
    revoke select on litebus.inbox_message from ${monitor}, ${cleaner};
    grant select (id, seq) on litebus.inbox_message to ${monitor}, ${cleaner}`)
  if (isWidened) await migrateToRelease(6, { pool })
  await storage.schema.migrate()
  const diagnose = async () =>
    ((await storage.operations.diagnose?.([])) ?? []).filter(({ check }) => check === 'permissions')
  const findings = await diagnose()
  expect(findings.map(({ problem }) => problem.split(' ')[1])).toEqual(
    isWidened ? [monitor, cleaner].sort() : [],
  )
  for (const { remedy } of findings) await pool.query(remedy.replace('Run:', ''))
  expect(await diagnose()).toEqual([])

  const readAs = (role: string) => pool.query(`set local role ${role}; select value from litebus.inbox_step`)
  await readAs(reader)
  for (const role of [monitor, cleaner]) await expect(readAs(role)).rejects.toThrow('permission denied')
  // Its trigger deletes the steps.
  await pool.query(
    `update litebus.inbox_message set has_steps = true; set local role ${cleaner}; delete from litebus.inbox_message`,
  )
})

it('a role that may only append gets the new functions for that, and none for leases', async () => {
  await using scope = new AsyncDisposableStack()
  const role = await createRole(scope)
  const { pool, storage } = await open(scope)
  await pool.query('alter default privileges revoke execute on functions from public')
  await migrateToRelease(1, { pool })
  await pool.query(`grant execute on function litebus.inbox_append_one to ${role}`)
  await storage.schema.migrate()
  const { rows } = await pool.query<{ proname: string }>(
    `select proname from pg_proc where pronamespace = 'litebus'::regnamespace and has_function_privilege($1, oid, 'execute') order by 1`,
    [role],
  )
  expect(rows.map(({ proname }) => proname)).toEqual([
    'inbox_append_one',
    'inbox_append_one_keyed',
    'inbox_check_server',
    'inbox_json_members',
    'inbox_read_jobs',
    'outbox_json_members',
    'partition_enter',
  ])
})

it('a worker keeps its notifications, and PUBLIC regains nothing that was revoked', async () => {
  await using scope = new AsyncDisposableStack()
  const role = await createRole(scope)
  const { pool, storage } = await open(scope)
  await migrateToRelease(5, { pool })
  await pool.query(`grant usage on schema litebus to ${role}; grant update on litebus.inbox_queue to ${role};
    revoke execute on function litebus.inbox_json_members from public`)
  await storage.schema.migrate()
  await pool.query(`set local role ${role}; select litebus.inbox_sleep('a', null, null, null)`)
  await expect(pool.query(`set local role ${role}; select litebus.inbox_json_members('{}')`)).rejects.toThrow(
    'permission denied',
  )
})

it('upgrades again after the previous release has recorded a restore without rows as its own version', async () => {
  await using scope = new AsyncDisposableStack()
  const { pool, storage } = await open(scope)
  await storage.schema.migrate()
  await pool.query('delete from litebus.migration')
  await expect(pool.query(storage.schema.installationSql())).rejects.toThrow(
    'print the script for this database',
  )
  await migrateToRelease('previous', { pool })
  await storage.schema.migrate()
  expect(await storage.schema.validate()).toEqual(valid)
})

it('the packages of version 9 refuse the schema, since only the previous release may work beside this one', async () => {
  await using scope = new AsyncDisposableStack()
  const { pool, storage } = await open(scope)
  await storage.schema.migrate()
  await expect(migrateToRelease(9, { pool })).rejects.toThrow('found the newer 10')
})
