import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'
import { switchingLogins } from '../../../support/services/switching-logins.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const server = await postgres()

it.each(['login', 'SET ROLE'])(
  'a transaction whose connection broke only for the client loses its locks: %s',
  async (kind) => {
    await using database = await server.migratedDatabase('litebus')
    await using scope = new AsyncDisposableStack()
    const admin = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
    const [url = database.url] =
      kind === 'login' ? [] : scope.use(await switchingLogins(admin, database.url, 1)).urls
    const { hostname: host, port } = new URL(database.url)
    await using proxy = await startTcpProxy({ host, port: Number(port || 5432) })
    await using storage = postgresStorage({ connection: proxy.through(url), logger: silentLogger })
    const lock =
      "set transaction isolation level serializable; set local lock_timeout = '20s'; select pg_advisory_xact_lock(1)"
    const broken = storage.transaction(async (sql) => {
      await sql.query(lock)
      proxy.cutClients()
    })
    await expect(broken).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    await expect(storage.transaction((sql) => sql.query(lock))).resolves.toBeDefined()
  },
)
