import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it } from '@jest/globals'
import pg from 'pg'
import { until } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { namesOf } from '../../src/sql/names.ts'
import { databaseUrl } from '../postgres-fixture.ts'

it('ends a wait for a connection when the pool ends', async () => {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  await using storage = postgresStorage({ pool, listen: false })
  await storage.schema.version()
  const waits = Promise.allSettled([1, 2, 3].map(() => storage.schema.version()))
  await pool.end()
  expect((await waits).at(-1)).toMatchObject({
    reason: { message: expect.stringContaining('the pool was closed') },
  })
})

it('interrupts a migration that waits for another one', async () => {
  await using scope = new AsyncDisposableStack()
  const other = scope.adopt(new pg.Client(databaseUrl()), (client) => client.end())
  await other.connect()
  await other.query(`select pg_advisory_lock(${namesOf('litebus', '').migrationLock})`)
  const storage = postgresStorage({ connection: databaseUrl() })
  const failure = storage.schema.migrate().catch(String)
  await until(
    async () =>
      (
        await other.query(
          'select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))',
        )
      ).rowCount === 1,
  )
  await storage.close()
  expect(await failure).toContain('the storage was closed')
})

it('does not wait for a server that has never answered', async () => {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const connection = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const storage = postgresStorage({ connection, connectTimeoutMs: 600_000 })
  const failure = storage.schema.migrate().catch(String)
  const [socket] = (await once(server, 'connection')) as [Socket]
  await expect(storage.close().finally(() => socket.destroy())).resolves.toBeUndefined()
  await failure
})
