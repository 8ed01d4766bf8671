import { expect, it } from '@jest/globals'
import { silentLogger, type LogFields } from '@litebus/core'
import pg from 'pg'
import { postgresStorage, type PostgresStorageOptions } from '../../src/index.ts'
import { expectedVersion, migrations } from '../../src/schema/migrations.ts'
import { namesOf } from '../../src/sql/names.ts'
import { migrateToRelease } from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

/** An installation of an earlier version, and a current storage on it. */
async function install(scope: AsyncDisposableStack, version: number, options: PostgresStorageOptions = {}) {
  const schema = scope.adopt(freshSchema(), dropSchema)
  const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl() }), (opened) => opened.end())
  const names = namesOf(schema, '')
  const startEarlier = () => migrateToRelease(version, { pool, schema })
  await startEarlier()
  const warned = Promise.withResolvers<LogFields | undefined>()
  const logger = {
    ...silentLogger,
    warn(_: string, fields?: LogFields) {
      warned.resolve(fields)
    },
  }
  const storage = scope.use(postgresStorage({ pool, schema, listen: false, logger, ...options }))
  return { pool, inbox: names.inbox, startEarlier, storage, warned: warned.promise }
}

async function startBackup(scope: AsyncDisposableStack, table: string) {
  const client = new pg.Client({ connectionString: databaseUrl(), application_name: 'pg_dump' })
  await scope.adopt(client, (opened) => opened.end()).connect()
  await client.query(`begin read only; lock table ${table} in access share mode`)
  const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as pid')
  return {
    name: `process ${String(rows[0]?.pid)}, application pg_dump`,
    finish: () => client.query('commit'),
  }
}

it.each(migrations.slice(0, -1))(
  'a migration from version $version names a backup, blocks nothing beside it, and completes after it',
  async ({ version }) => {
    await using scope = new AsyncDisposableStack()
    const { pool, inbox, startEarlier, storage, warned } = await install(scope, version)
    const backup = await startBackup(scope, inbox.queue)
    const migrating = storage.schema.migrate()
    expect((await warned)?.['blockedBy']).toContain(backup.name)
    // An instance of the installed version can still start.
    await startEarlier()
    for (let write = 0; write < 50; write++)
      await pool.query(`select; lock table ${inbox.message}, ${inbox.queue} in row exclusive mode nowait`)
    await backup.finish()
    expect(await migrating).toMatchObject({ installed: expectedVersion })
    expect(await storage.schema.validate()).toEqual({ valid: true, faults: [] })
  },
)

it('gives up after maintenanceTimeoutMs, and names the backup', async () => {
  await using scope = new AsyncDisposableStack()
  const { inbox, storage } = await install(scope, 2, { maintenanceTimeoutMs: 5000 })
  const backup = await startBackup(scope, inbox.queue)
  await expect(storage.schema.migrate()).rejects.toThrow(backup.name)
  expect(await storage.schema.version()).toMatchObject({ installed: 2 })
})

it('stops waiting when the storage is closed', async () => {
  await using scope = new AsyncDisposableStack()
  const { inbox, storage, warned } = await install(scope, 2)
  await startBackup(scope, inbox.queue)
  const both = Promise.all([storage.schema.migrate({ wait: true }), warned.then(() => storage.close())])
  await expect(both).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
})

it('completes beside overlapping transactions that lock in another order, and aborts none', async () => {
  await using scope = new AsyncDisposableStack()
  const { pool, inbox, storage } = await install(scope, 2)
  const migrated = new AbortController()
  const traffic = [0.17, 0.23, 0.29].map(async (seconds) => {
    while (!migrated.signal.aborted)
      await pool.query(
        `select from ${inbox.queue}; select pg_sleep(${String(seconds)}); select from ${inbox.message}`,
      )
  })
  const migrating = storage.schema.migrate().finally(() => {
    migrated.abort()
  })
  await Promise.all([migrating, ...traffic])
  expect(await storage.schema.version()).toMatchObject({ installed: expectedVersion })
}, 60_000)
