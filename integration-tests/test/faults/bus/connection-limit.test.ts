import { writeFile } from 'node:fs/promises'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, systemClock, type Clock } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startTcpProxy, until, type ServiceNode, type TcpProxy } from '../../../support/services/index.ts'
import { watchSockets } from '../../../support/services/watch-sockets.ts'

const job = defineContract<number>({ name: 'job', version: 1 })
const max = 3
/** As stated under "The most connections of an instance" in the manual. */
const mostSessions = max + 1
const secret = 'secret-of-the-role'

interface Site {
  readonly role: string
  readonly admin: pg.Client
  readonly proxy: TcpProxy
  readonly tokens: { issue: () => Promise<string> }
}

interface Fault {
  readonly title: string
  /** What the errors of the callers say. */
  readonly cause: RegExp
  /** Begins the fault, and returns the function that ends it. */
  readonly begin: (site: Site) => Promise<() => unknown> | (() => unknown)
  /** Whether statements time out, so that each connection may have a cancel request beside it. */
  readonly cancels?: boolean
  /** Whether the server refuses logins. It closes their sockets itself, which can take until the next login has begun. */
  readonly isRefusedByServer?: boolean
  /** Whether a send that has thrown may be stored all the same, because the server may get it before the cancel request. */
  readonly isUncertain?: boolean
  /** Whether logins fail, which the log has to explain too. */
  readonly failsLogins?: boolean
  readonly passwordFromEnvironment?: boolean
}

const lockTable = async ({ admin, role }: Site) => {
  await admin.query(`begin; lock table ${role}.inbox_queue`)
  return () => admin.query('commit')
}

const lockedTable: Fault = {
  title: 'a table is locked',
  cause: /no response from PostgreSQL/u,
  cancels: true,
  begin: lockTable,
}

const faults: readonly Fault[] = [
  lockedTable,
  {
    title: 'the password function fails',
    cause: /the password function of the connection failed \(RangeError\)/u,
    failsLogins: true,
    begin({ tokens, proxy }) {
      const { issue } = tokens
      tokens.issue = () => Promise.reject(new RangeError(`no token for ${secret}`))
      proxy.cut()
      return () => (tokens.issue = issue)
    },
  },
  {
    title: 'the password function hangs',
    cause: /the password function of the connection has not returned/u,
    begin({ tokens, proxy }) {
      const { issue } = tokens
      const token = Promise.withResolvers<string>()
      tokens.issue = () => token.promise
      proxy.cut()
      return () => {
        tokens.issue = issue
        token.resolve(secret)
      }
    },
  },
  {
    title: 'the password is missing',
    cause: /the server requires a password/u,
    failsLogins: true,
    passwordFromEnvironment: true,
    begin({ proxy }) {
      delete process.env['PGPASSWORD']
      proxy.cut()
      return () => (process.env['PGPASSWORD'] = secret)
    },
  },
  {
    title: 'the server does not answer',
    cause: /no response from PostgreSQL|no connection of the pool/u,
    cancels: true,
    isUncertain: true,
    begin({ proxy }) {
      proxy.stall()
      return () => {
        proxy.resume()
      }
    },
  },
  {
    title: 'the server is full',
    cause: /the server allows no more connections/u,
    isRefusedByServer: true,
    async begin({ admin, role, proxy }) {
      await admin.query(`alter role ${role} connection limit 0`)
      proxy.cut()
      return () => admin.query(`alter role ${role} connection limit -1`)
    },
  },
]

await describeWithServices(
  'an instance stays within its number of connections, and recovers,',
  ['startPostgresNode', 'startPgbouncer'],
  ({ startPostgresNode, startPgbouncer }) => {
    let node: ServiceNode
    let roles = 0
    const connect = async (scope: AsyncDisposableStack): Promise<pg.Client> => {
      const client = scope.adopt(new pg.Client(node.url), (one) => one.end())
      await client.connect()
      return client
    }

    beforeAll(async () => {
      node = await startPostgresNode({ settings: { max_connections: '30' } })
      await using scope = new AsyncDisposableStack()
      const admin = await connect(scope)
      const { rows } = await admin.query<{ hba_file: string }>('show hba_file')
      await writeFile(
        rows[0]?.hba_file ?? '',
        'host all postgres all trust\nhost all all all scram-sha-256\n',
      )
      await admin.end()
      await node.restart()
    }, 120_000)
    afterAll(async () => {
      await node[Symbol.asyncDispose]()
    })

    const lockedOnFullServer: Fault = {
      ...lockedTable,
      title: 'a table is locked on a server that has no free connection',
      async begin(site) {
        const others = new AsyncDisposableStack()
        const fill = async (): Promise<never> => {
          for (;;) await connect(others)
        }
        await fill().catch((error: unknown) => {
          if ((error as pg.DatabaseError).code !== '53300') throw error
        })
        const unlock = await lockTable(site)
        return () => others.disposeAsync().then(unlock)
      },
    }

    it.each([
      ...faults.flatMap((fault) =>
        ['its own pool', 'a given pool'].map((through) => ({ ...fault, through })),
      ),
      { ...lockedTable, through: 'PgBouncer' },
      { ...lockedOnFullServer, through: 'its own pool' },
    ])(
      'while $title, with $through',
      async ({ through, ...fault }) => {
        await using scope = new AsyncDisposableStack()
        const role = `app_${String((roles += 1))}`
        const admin = await connect(scope)
        const observer = scope.adopt(
          new pg.Pool({ connectionString: node.url, max: 1, idleTimeoutMillis: 0 }),
          (pool) => pool.end(),
        )
        await admin.query(
          `create role ${role} login password '${secret}'; grant create on database postgres to ${role}`,
        )
        const login = Object.assign(new URL(node.url), { username: role, password: secret }).href
        const pooler = through === 'PgBouncer' ? scope.use(await startPgbouncer(login)) : undefined
        const port = pooler === undefined ? node.port : Number(new URL(pooler.url).port)
        const proxy = scope.use(await startTcpProxy({ port }))
        const sockets = scope.use(watchSockets(proxy.port))
        const tokens = { issue: () => Promise.resolve(secret) }
        if (fault.passwordFromEnvironment === true) {
          const before = process.env
          process.env = { ...before, PGPASSWORD: secret }
          scope.defer(() => void (process.env = before))
        }
        const connection = {
          host: '127.0.0.1',
          port: proxy.port,
          user: role,
          database: 'postgres',
          max,
          ...(fault.passwordFromEnvironment !== true && { password: () => tokens.issue() }),
        }
        const source =
          through === 'a given pool'
            ? { pool: scope.adopt(new pg.Pool(connection), (pool) => pool.end()) }
            : { connection }
        // The default timeouts apply, and pass ten times as fast during the fault.
        let speed = 1
        const clock: Clock = {
          ...systemClock,
          schedule: (delayMs, callback) => systemClock.schedule(delayMs / speed, callback),
        }
        const log: string[] = []
        const note = (text: string, fields?: object) => void log.push(`${text} ${JSON.stringify(fields)}`)
        const logger = { debug: note, info: note, warn: note, error: note }
        const storage = postgresStorage({
          ...source,
          schema: role,
          clock,
          logger,
          ...(pooler && { listen: false }),
        })
        await storage.schema.migrate()
        const handled = new Set<number>()
        const handler = defineHandler({ contract: job, handle: (n) => void handled.add(n) })
        const bus = scope.use(createBus({ storage, handlers: [handler], logger }))
        await bus.start()
        await bus.send(job, -1)
        await until(() => handled.has(-1))

        let sessions = 0
        const countSessions = async (): Promise<void> => {
          const { rowCount } = await observer.query('select from pg_stat_activity where usename = $1', [role])
          sessions = Math.max(sessions, rowCount ?? 0)
        }
        await countSessions()
        const end = await fault.begin({ role, admin, proxy, tokens })
        speed = 10
        const errors = new Map<number, string>()
        let sent = 0
        const sendUntilRefused = async (): Promise<void> => {
          while (errors.size < 6 * max) {
            const n = sent++
            await bus.send(job, n).catch((error: unknown) => errors.set(n, String(error)))
            await countSessions()
          }
        }
        try {
          await Promise.all(Array.from({ length: 2 * max }, sendUntilRefused))
        } finally {
          speed = 1
          await end()
        }

        await until(() => bus.send(job, sent).then(Boolean, () => false))
        await until(() => handled.has(sent))
        await bus.drain()
        await countSessions()
        expect(sessions).toBeLessThanOrEqual(mostSessions)
        const hasBriefSockets = fault.cancels === true || fault.isRefusedByServer === true
        // While the listening connection is cut, a slow statement opens one more to find what it waits for.
        expect(sockets.most).toBeLessThanOrEqual(hasBriefSockets ? 2 * mostSessions : mostSessions + 1)
        await until(() => sockets.open <= mostSessions)
        expect([...errors.values()]).toContainEqual(expect.stringMatching(fault.cause))
        expect([...errors.keys()].filter((n) => handled.has(n) && fault.isUncertain !== true)).toEqual([])
        expect([...log, ...errors.values()].join()).not.toContain(secret)
        expect(log.join()).toMatch(fault.failsLogins === true ? fault.cause : /^/u)
        expect(fault.failsLogins === true && log.join().includes('max_connections')).toBe(false)
        await bus.stop()
        await storage.close()
        await until(() => sockets.open <= (source.pool?.totalCount ?? 0))
      },
      120_000,
    )
  },
)
