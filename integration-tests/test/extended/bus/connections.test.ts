import { afterEach, beforeEach, expect, it, jest } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { eventually, postgres, until } from '../../../support/services/index.ts'

const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
const job = defineContract<number>({ name: 'job', version: 1 })
const range = (length: number) => Array.from({ length }, (_, index) => index)
const logger = silentLogger

let scope: AsyncDisposableStack
let admin: pg.Client
let role: string
let connection: string

beforeEach(async () => {
  scope = new AsyncDisposableStack()
  const url = new URL(scope.use(await (await postgres()).createDatabase()).url)
  admin = new pg.Client(url.href)
  await admin.connect()
  scope.defer(() => admin.end())
  role = `small_${crypto.randomUUID().slice(0, 8)}`
  await admin.query(
    `create role ${role} login password '${role}'; grant create on database "${url.pathname.slice(1)}" to ${role}`,
  )
  scope.defer(async () => {
    await admin.query(`drop owned by ${role} cascade; drop role ${role}`)
  })
  connection = Object.assign(url, { username: role, password: role }).href
})
afterEach(() => scope.disposeAsync())

const allow = (count: number) => admin.query(`alter role ${role} connection limit ${String(count)}`)
const sessions = async () =>
  (await admin.query('select from pg_stat_activity where usename = $1', [role])).rows.length
const transport = () => postgresTransport({ connection, logger })

async function start(options: Partial<BusOptions<PostgresTransaction>>) {
  const bus = scope.use(
    createBus({ service: 'shop', storage: postgresStorage({ connection, logger }), logger, ...options }),
  )
  await bus.start()
  return bus
}

/** Work that waits until it is released. */
function blocker() {
  const { promise, resolve } = Promise.withResolvers<undefined>()
  const release = resolve.bind(undefined, undefined)
  return { hold: jest.fn(() => promise), release, [Symbol.dispose]: release }
}

it('a web process and two workers serve 200 concurrent requests on 20 connections, and give them back', async () => {
  await allow(20)
  const attempts: number[] = []
  const handler = defineTransactionalHandler<number, PostgresTransaction>({
    contract: placed,
    async handle(_, { transaction, attempt }) {
      await transaction.query('select pg_sleep(0.05)')
      attempts.push(attempt)
    },
  })
  const web = await start({ transport: transport(), publishes: [placed] })
  for (const service of ['mail', 'stock'])
    await start({ service, transport: transport(), handlers: [handler] })
  const request = (order: number) =>
    web.transaction(async (transaction) => {
      await transaction.query('select pg_sleep(0.02)')
      await web.publish(placed, order)
    })
  await Promise.all(range(200).map(request))
  await until(() => attempts.length >= 400, { timeoutMs: 60_000 })
  expect(attempts).toEqual(range(400).map(() => 1))
  await until(async () => (await sessions()) <= 9, { timeoutMs: 60_000 })
}, 180_000)

it('requests wait on a full server, doctor reports it, and the pool grows when there is room', async () => {
  await allow(3)
  const bus = await start({ sends: [job], sendOnly: true })
  await Promise.all(range(50).flatMap((n) => [bus.transaction(() => bus.send(job, n)), bus.send(job, n)]))
  await bus.storage.instances.announce(
    { id: crypto.randomUUID(), sources: [], handles: [], sends: [], findings: [] },
    60_000,
  )
  expect(JSON.stringify(await createOperations({ storage: bus.storage }).doctor())).toContain(
    'max_connections',
  )

  using requests = blocker()
  const ended = Promise.all(range(5).map(() => bus.transaction(requests.hold)))
  await until(() => requests.hold.mock.calls.length >= 2)
  await allow(20)
  await until(() => requests.hold.mock.calls.length === 5)
  requests.release()
  await ended
})

it('a timeout on a full server names connections and the option', async () => {
  await allow(0)
  await using storage = postgresStorage({ connection, connectTimeoutMs: 4000 })
  const text = /no more connections.*lower max/u
  await expect(storage.transaction(() => Promise.resolve())).rejects.toThrow(text)
  await expect(storage.inbox.probe()).rejects.toThrow(text)
})

it.each([
  ['transactional', 2],
  ['transactional', 12],
  ['plain', 2],
])('blocked %s handlers in %i groups leave a connection to the first requests', async (kind, groups) => {
  using handlers = blocker()
  const bus = await start({
    handlers: range(groups).map((index) => {
      const common = { contract: job, group: index === 0 ? 'default' : `group-${String(index)}` }
      return kind === 'plain'
        ? defineHandler({ ...common, handle: (): Promise<undefined> => bus.transaction(handlers.hold) })
        : defineTransactionalHandler({ ...common, handle: handlers.hold })
    }),
  })
  await bus.sendBatch(
    job,
    range(8).map((message) => ({ message })),
  )
  await until(() => handlers.hold.mock.calls.length >= 8)
  await Promise.all(range(5).map(() => bus.transaction((transaction) => transaction.query('select 1'))))
  expect(handlers.hold).toHaveBeenCalledTimes(8)
})

it('a request is served while handlers wait for their first independent transactions', async () => {
  using outer = blocker()
  using inner = blocker()
  const handle = (): Promise<undefined> =>
    outer.hold().then(() => bus.transaction(inner.hold, { independent: true }))
  const bus = await start({ handlers: [defineTransactionalHandler({ contract: job, handle })] })
  for (const message of range(8)) await bus.send(job, message)
  await until(() => outer.hold.mock.calls.length === 8)
  outer.release()
  await until(() => inner.hold.mock.calls.length === 1)
  await bus.transaction((transaction) => transaction.query('select 1'))
  expect(outer.hold).toHaveBeenCalledTimes(8)
})

it('a storage and a transport share a listener, restore it, and can close separately', async () => {
  const broker = transport()
  await start({ transport: broker, handlers: [defineHandler({ contract: placed, handle: () => undefined })] })
  const listeners = async () =>
    (
      await admin.query<{ pid: number; count: string }>(
        "select pid, count(*) from pg_locks join pg_stat_activity using (pid) where locktype = 'advisory' and state = 'idle' and usename = $1 group by pid",
        [role],
      )
    ).rows
  // A listener is not listed while it runs a statement, so its id and its locks come from one query.
  const listenerWith = (count: string) =>
    eventually(
      async () => {
        const rows = await listeners()
        expect(rows).toMatchObject([{ count }])
        return rows[0]?.pid
      },
      { expectation: `one listener with a lock count of ${count}` },
    )
  await admin.query('select pg_terminate_backend($1, 30000)', [await listenerWith('2')])
  const pid = await listenerWith('2')
  await broker.close()
  expect(await listenerWith('1')).toBe(pid)
})

it('reads the state in one statement, but a locked table holds up only its own reader', async () => {
  const pool = new pg.Pool({ connectionString: connection })
  scope.defer(() => pool.end())
  await using storage = postgresStorage({ pool, schema: 'a$1' })
  const { schema, control, timers, subscriptions } = storage
  await schema.migrate()
  await control.record({ state: 'paused', actor: 'ann', reason: 'a "quoted" reason' })
  const pauses = await control.pauses()
  const connect = jest.spyOn(pool, 'connect')
  expect(await Promise.all([subscriptions.list(), control.pauses(), timers.state()])).toMatchObject([
    [],
    pauses,
    { nextTimerAt: undefined },
  ])
  expect(connect).toHaveBeenCalledTimes(1)

  await admin.query('begin; lock table "a$1".timer')
  const state = timers.state()
  await expect(control.pauses().finally(() => admin.query('commit'))).resolves.toEqual(pauses)
  await state
})

it('on a full server, uses the connections that the application has returned to a shared pool', async () => {
  await allow(2)
  const pool = new pg.Pool({ connectionString: connection })
  scope.defer(() => pool.end())
  await using storage = postgresStorage({ pool, connectTimeoutMs: 4000 })
  const select = () => storage.transaction((transaction) => transaction.query('select 1'))
  const clients = [await pool.connect(), await pool.connect()]
  await expect(select()).rejects.toThrow('no more connections')
  for (const client of clients) client.release()
  await expect(select()).resolves.toMatchObject({ rowCount: 1 })
})

it('on a full server, a busy storage gives up a connection for a transport that has none', async () => {
  await allow(4)
  await using storage = postgresStorage({ connection })
  using first = blocker()
  const done = new AbortController()
  const busy = range(4).map(async () => {
    await storage.transaction(first.hold)
    while (!done.signal.aborted) await storage.transaction((one) => one.query('select pg_sleep(0.02)'))
  })
  await until(() => first.hold.mock.calls.length === 4)
  first.release()
  await using broker = transport()
  // Any answer of the server will do.
  const answer = await broker.probe().catch(String)
  done.abort()
  await Promise.all(busy)
  expect(String(answer)).not.toMatch(/connection/u)
})
