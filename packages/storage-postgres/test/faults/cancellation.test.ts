import { chmod } from 'node:fs/promises'
import { Socket } from 'node:net'
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import {
  selfSigned,
  writeCertificate,
  type Certificate,
} from '../../../../integration-tests/support/services/certificate.ts'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import {
  startTcpProxy,
  until,
  type ServiceNode,
} from '../../../../integration-tests/support/services/index.ts'
import { createOwnedHome } from '../../../../integration-tests/support/services/owned-home.ts'
import { postgresAccount } from '../../../../integration-tests/support/services/postgres/postgres-account.ts'
import { postgresStorage } from '../../src/index.ts'
import { TidyClient } from '../../src/pool/driver.ts'

const message = () => ({ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })
const unavailable = { code: 'STORE_UNAVAILABLE' }
const timeoutMs = 10_000
const asValue = (error: unknown) => error

await describeWithServices('a statement that is given up', ['startPostgresNode'], ({ startPostgresNode }) => {
  const resources = new AsyncDisposableStack()
  let node: ServiceNode
  let admin: pg.Pool
  let certificate: Certificate
  let socketDirectory: string

  beforeAll(async () => {
    certificate = await selfSigned('postgres')
    const file = await writeCertificate(resources, certificate, postgresAccount())
    socketDirectory = resources.use(await createOwnedHome('litebus-socket-')).path
    await chmod(socketDirectory, 0o777)
    const settings = { ssl: 'on', ssl_cert_file: file, ssl_key_file: file }
    node = resources.use(
      await startPostgresNode({ settings: { ...settings, unix_socket_directories: socketDirectory } }),
    )
    admin = resources.adopt(new pg.Pool({ connectionString: node.url }), (pool) => pool.end())
    admin.on('error', () => undefined)
    await using storage = postgresStorage({ connection: node.url, listen: false })
    await storage.schema.migrate()
    await admin.query('create table orders (id text)')
  }, 120_000)
  afterAll(() => resources.disposeAsync())

  const place = () => ({ host: '127.0.0.1', port: node.port, user: 'postgres', application_name: 'tested' })
  const count = async (from: string) => (await admin.query(`select from ${from}`)).rowCount
  const sessions = (condition = 'true') =>
    count(`pg_stat_activity where application_name = 'tested' and ${condition}`)
  const untilBlocked = () => until(async () => (await sessions("wait_event_type = 'Lock'")) === 1)
  async function lock(table: string): Promise<AsyncDisposable> {
    const client = await admin.connect()
    await client.query(`begin; lock table ${table}`)
    return { [Symbol.asyncDispose]: () => client.query('commit').then(client.release.bind(client, false)) }
  }

  /** Lets an append time out on a locked table, and counts the sessions that still wait at the time of the error. */
  async function timeOut(connection: pg.PoolConfig): Promise<number | null> {
    const clock = manualClock()
    await using scope = new AsyncDisposableStack()
    const pool = scope.adopt(new pg.Pool({ ...connection, max: 1 }), (one) => one.end())
    const storage = scope.use(postgresStorage({ pool, listen: false, clock, logger: silentLogger }))
    await storage.inbox.append([message()])
    scope.use(await lock('litebus.inbox_queue'))
    const failed = storage.inbox.append([message()]).catch(asValue)
    await untilBlocked()
    await clock.advance(timeoutMs)
    expect(await failed).toMatchObject(unavailable)
    return await sessions("wait_event_type = 'Lock'")
  }

  it('is cancelled through a Unix socket', async () => {
    expect(await timeOut({ ...place(), host: socketDirectory })).toBe(0)
  })

  it.each([
    ['the storage', {}],
    ['the pool', { connectionTimeoutMillis: 4000 }],
  ])('names the lock that keeps the pool full, if the timeout of %s expires', async (_, settings) => {
    await using scope = new AsyncDisposableStack()
    const pool = scope.adopt(new pg.Pool({ ...place(), max: 2, ...settings }), (one) => one.end())
    const timeouts = { connectTimeoutMs: 6000, statementTimeoutMs: 8000 }
    const storage = scope.use(postgresStorage({ pool, logger: silentLogger, ...timeouts }))
    await storage.inbox.append([message()])
    const stored = await count('litebus.inbox_message')
    {
      await using locked = new AsyncDisposableStack()
      locked.use(await lock('litebus.inbox_queue'))
      const errors = Promise.all([1, 2, 3, 4].map(() => storage.inbox.append([message()]).catch(String)))
      let [most, hasFailed] = [0, false]
      void errors.then(() => (hasFailed = true))
      await until(
        async () => {
          most = Math.max(most, Number(await sessions()))
          return hasFailed
        },
        { timeoutMs: 60_000 },
      )
      expect(most).toBeLessThanOrEqual(3)
      expect(await errors).toEqual(
        ['no response', 'no response', 'no connection', 'no connection'].map((found) =>
          expect.stringMatching(
            `(?:got|there was) ${found} [^;]*;.* waited for a lock on litebus.inbox_queue, held by [^;]*$`,
          ),
        ),
      )
    }
    await until(async () => (await sessions("state = 'active'")) === 0)
    expect(await count('litebus.inbox_message')).toBe(stored)
  })

  it('is cancelled through the tunnel of the option stream', async () => {
    const stream = jest.fn(() => {
      const socket = new Socket()
      const connect = socket.connect.bind(socket)
      return Object.assign(socket, { connect: () => connect(node.port, '127.0.0.1') })
    })
    expect(await timeOut({ ...place(), port: 1, stream })).toBe(0)
    expect(stream.mock.calls.length).toBeGreaterThan(1)
  })

  it.each(['postgres', 'direct'])(
    'is cancelled within TLS, with sslnegotiation %s',
    async (sslnegotiation) => {
      const sent: Buffer[] = []
      await using proxy = await startTcpProxy({ port: node.port, tap: () => (bytes) => sent.push(bytes) })
      const ssl = { ca: certificate.cert }
      expect(await timeOut({ ...place(), port: proxy.port, ssl, sslnegotiation } as pg.PoolConfig)).toBe(0)
      const plainRequest = Buffer.from('0000001004d2162e', 'hex')
      expect(sent.filter((bytes) => bytes.includes(plainRequest))).toEqual([])
    },
  )

  it.each([
    ['the query_timeout of its pool expires', { query_timeout: 3000 }],
    ['its connection is lost', {}],
  ])('is cancelled if %s', async (_, settings) => {
    await using scope = new AsyncDisposableStack()
    const proxy = scope.use(await startTcpProxy({ port: node.port }))
    const connection = { ...place(), port: proxy.port, ...settings }
    const storage = scope.use(postgresStorage({ connection, listen: false, statementTimeoutMs: 600_000 }))
    await until(() => storage.inbox.append([message()]).then(Boolean, () => false))
    scope.use(await lock('litebus.inbox_queue'))
    const failed = storage.inbox.append([message()]).catch(asValue)
    if (!('query_timeout' in settings)) {
      await untilBlocked()
      proxy.cut()
    }
    expect(await failed).toMatchObject(unavailable)
    await until(async () => (await sessions()) === 0)
  })

  it('is cancelled when its client is ended, and is not followed by the statements in its queue', async () => {
    await using scope = new AsyncDisposableStack()
    scope.use(await lock('litebus.inbox_queue'))
    const client = new TidyClient(place())
    await client.connect()
    const statements = Promise.allSettled([
      client.query('select from litebus.inbox_queue'),
      client.query("insert into orders values ('queued')"),
    ])
    await untilBlocked()
    await client.end()
    expect(await statements).toMatchObject([{ reason: { code: '57014' } }, { status: 'rejected' }])
    await until(async () => (await sessions()) === 0)
    expect(await count("orders where id = 'queued'")).toBe(0)
  })

  /** Lets the commit of a row time out while its deferred check waits for a row in the table `approvals`. */
  async function timeOutCommit(scope: AsyncDisposableStack, isCommitHeld: () => Promise<unknown>) {
    await admin.query(`create table imports (id text);
      create function approve() returns trigger language plpgsql as $$
      begin while not exists (select from approvals) loop perform pg_sleep(0.02); end loop; return null; end $$;
      create constraint trigger approve after insert on imports initially deferred for each row execute function approve()`)
    const clock = manualClock()
    const pool = scope.adopt(new pg.Pool(place()), (one) => one.end())
    const storage = scope.use(postgresStorage({ pool, listen: false, clock, logger: silentLogger }))
    const failed = storage
      .transaction((transaction) => transaction.query("insert into imports values ('large')"))
      .catch(asValue)
    await isCommitHeld()
    await clock.advance(timeoutMs)
    expect(await failed).toMatchObject(unavailable)
    return pool
  }

  async function createApprovals(scope: AsyncDisposableStack): Promise<void> {
    await admin.query('create table approvals (id text)')
    scope.defer(async () => {
      await admin.query('drop table approvals, imports; drop function approve')
    })
  }

  it('is not cancelled while it commits for the application and checks deferred constraints', async () => {
    await using scope = new AsyncDisposableStack()
    await createApprovals(scope)
    const pool = await timeOutCommit(scope, () =>
      until(async () => (await sessions("wait_event = 'PgSleep'")) === 1),
    )
    let checks = 0
    pool.on('release', () => (checks += 1))
    await until(async () => checks >= 3 || (await sessions("query = 'commit' and state = 'active'")) === 0)

    await admin.query("insert into approvals values ('yes')")
    await until(() => pool.totalCount === pool.idleCount)
    expect(await count('imports')).toBe(1)
  })

  it('is cancelled while it commits for the application and waits for a lock', async () => {
    await using scope = new AsyncDisposableStack()
    await createApprovals(scope)
    await admin.query("insert into approvals values ('yes')")
    {
      await using locked = new AsyncDisposableStack()
      locked.use(await lock('approvals'))
      await timeOutCommit(scope, untilBlocked)
      await until(async () => (await sessions("wait_event_type = 'Lock'")) === 0)
    }
    expect(await count('imports')).toBe(0)
  })

  it('is not cancelled while it commits for the application and waits for a standby', async () => {
    const requireStandby = async (name: string): Promise<void> => {
      await admin.query(`alter system set synchronous_standby_names = '${name}'`)
      await node.restart()
    }
    await requireStandby('absent')
    const clock = manualClock()
    await using scope = new AsyncDisposableStack()
    const pool = scope.adopt(new pg.Pool(place()), (one) => one.end())
    const storage = scope.use(postgresStorage({ pool, listen: false, clock, logger: silentLogger }))
    const failed = storage
      .transaction((transaction) => transaction.query("insert into orders values ('unreplicated')"))
      .catch(asValue)
    await until(async () => (await sessions("wait_event = 'SyncRep'")) === 1)
    await clock.advance(timeoutMs)
    expect(await failed).toMatchObject(unavailable)

    let checks = 0
    pool.on('release', () => (checks += 1))
    await until(() => checks >= 3)
    expect(await count("orders where id = 'unreplicated'")).toBe(0)
    expect(await sessions()).toBe(pool.totalCount)

    await admin.query("alter system set synchronous_standby_names = ''")
    await admin.query('select pg_reload_conf()')
    await until(() => pool.totalCount === pool.idleCount)
    expect(await count("orders where id = 'unreplicated'")).toBe(1)
  }, 120_000)
})
