import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgres } from '../../../support/services/index.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const server = await postgres()

it('a transaction whose connection broke only for the client loses its locks', async () => {
  await using database = await server.migratedDatabase()
  const { hostname: host, port } = new URL(database.url)
  await using proxy = await startTcpProxy({ host, port: Number(port || 5432) })
  await using storage = postgresStorage({ connection: proxy.through(database.url), logger: silentLogger })
  const lock =
    "set transaction isolation level serializable; set local lock_timeout = '20s'; select pg_advisory_xact_lock(1)"
  const broken = storage.transaction(async (sql) => {
    await sql.query(lock)
    proxy.cutClients()
  })
  await expect(broken).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  await expect(storage.transaction((sql) => sql.query(lock))).resolves.toBeDefined()
})
