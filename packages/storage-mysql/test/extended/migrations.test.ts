import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { until } from '../../../../integration-tests/support/services/eventually.ts'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import {
  mysqlShop,
  shipOrder,
  shopPrefix,
} from '../../../../integration-tests/support/storages/mysql-shop.ts'
import { mysqlStorage } from '../../src/index.ts'
import { openServer } from '../../src/installation.ts'
import { resolveMysqlOptions } from '../../src/options.ts'
import { createSchema, type Migrations } from '../../src/schema/schema-manager.ts'
import { killSessions, openSession, sessionsIn } from '../sessions.ts'

/** The schema manager of a release that has these migrations. */
function releaseWith(url: string, migrations: Migrations, limitMs = 600_000) {
  const server = openServer(resolveMysqlOptions({ connection: url }))
  const { names, inbox } = server.installation('litebus_')
  const { closed } = server.connections
  const { manager } = createSchema({ ...inbox, names, logger: silentLogger, limitMs, closed, migrations })
  return { ...manager, [Symbol.asyncDispose]: () => server.close() }
}

const first = () => ['CREATE TABLE IF NOT EXISTS runs (step INT)', 'CREATE TABLE IF NOT EXISTS queue (n INT)']
const second = () => [
  'INSERT INTO runs VALUES (1)',
  'ALTER TABLE queue MODIFY n BIGINT',
  'INSERT INTO runs VALUES (3)',
]
const isAltering = "info LIKE 'ALTER%' AND state LIKE 'Waiting for table%'"

await describeMysql('a migration', (server) => {
  /** Installs the first version, and leaves a transaction open that has written to its table. */
  async function holdFirstVersion(url: string) {
    await using release = releaseWith(url, [first])
    await release.migrate()
    const holder = await openSession(url)
    await holder.query('BEGIN')
    await holder.query('INSERT INTO queue VALUES (1)')
    return holder
  }
  const runs = async (url: string) => (await queryMysql(url, 'SELECT step FROM runs')).map(({ step }) => step)

  it('lets several instances start together on an installation that was interrupted', async () => {
    await using database = await server.createDatabase()
    await using storage = mysqlStorage({ connection: database.url, tablePrefix: shopPrefix })
    const statements = storage.schema.installationSql().split(';\n')
    // The last of these creates a table, and is not recorded.
    await queryMysql(database.url, statements.slice(0, 6).join(';'))
    expect(await storage.schema.version()).toEqual({ installed: 0, expected: 4 })

    await using shops = new AsyncDisposableStack()
    const all = [1, 2, 3].map(() => shops.use(mysqlShop({ connection: database.url })))
    await Promise.all(all.map(({ bus }) => bus.start()))
    await Promise.all(all.map(({ bus }, id) => bus.send(shipOrder, { id: String(id) })))
    await until(() => all.flatMap(({ shipped }) => shipped).length === 3)
    expect(await storage.schema.sql()).toBe('')
    // Every step can be repeated.
    await queryMysql(database.url, storage.schema.installationSql())
    expect(await storage.schema.version()).toEqual({ installed: 4, expected: 4 })
  })

  it('runs each step once if several instances migrate together', async () => {
    await using database = await server.createDatabase()
    await using releases = new AsyncDisposableStack()
    const all = [1, 2, 3, 4].map(() => releases.use(releaseWith(database.url, [first, second])))
    await Promise.all(all.map((release) => release.migrate()))
    expect(await runs(database.url)).toEqual([1, 3])
  })

  it('continues with the step in which its session was killed', async () => {
    await using database = await server.createDatabase()
    using holder = await holdFirstVersion(database.url)
    await using release = releaseWith(database.url, [first, second])
    let failure: unknown
    release.migrate().catch((error: unknown) => (failure = error))
    await until(async () => {
      await killSessions(database.url, isAltering)
      return failure !== undefined
    })
    expect(failure).toMatchObject({ code: 'STORE_UNAVAILABLE' })
    expect(await release.version()).toEqual({ installed: 1, expected: 2 })
    await holder.query('COMMIT')
    expect(await release.migrate()).toEqual({ installed: 2, expected: 2 })
    expect(await runs(database.url)).toEqual([1, 3])
  })

  it('lets other writes pass while it waits for an open transaction', async () => {
    await using database = await server.createDatabase()
    using holder = await holdFirstVersion(database.url)
    await using release = releaseWith(database.url, [first, second])
    const migrating = release.migrate()
    await until(async () => (await sessionsIn(database.url, isAltering)).length > 0)
    await queryMysql(database.url, 'INSERT INTO queue VALUES (2)')
    expect(await release.version()).toEqual({ installed: 1, expected: 2 })
    await holder.query('COMMIT')
    expect(await migrating).toEqual({ installed: 2, expected: 2 })
  })

  it('gives up after its time limit, and leaves the next attempt to any instance', async () => {
    await using database = await server.createDatabase()
    using holder = await holdFirstVersion(database.url)
    await using impatient = releaseWith(database.url, [first, second], 1)
    await expect(impatient.migrate()).rejects.toThrow('a transaction or a lock that another session holds')
    await holder.query('COMMIT')
    await using other = releaseWith(database.url, [first, second], 1)
    await other.migrate()
  })

  it('accepts the version after that of the package, and refuses a later one', async () => {
    await using database = await server.createDatabase()
    await using newer = releaseWith(database.url, [first, second])
    await newer.migrate()
    await using older = releaseWith(database.url, [first])
    expect(await older.migrate()).toEqual({ installed: 2, expected: 1 })
    // Release 1.7 accepts only its own version, and takes this row for an unfinished migration.
    expect(
      await queryMysql(database.url, 'SELECT version FROM litebus_migration WHERE is_complete = 1'),
    ).toEqual([{ version: 1 }])

    await using newest = releaseWith(database.url, [first, second, second])
    await newest.migrate()
    await expect(older.migrate()).rejects.toThrow('found version 3: update @litebus/storage-mysql')
  })
})
