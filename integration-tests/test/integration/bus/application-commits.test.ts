import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage, trackTransactions, type PostgresTransaction } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { until } from '../../../support/services/eventually.ts'
import { postgres } from '../../../support/services/index.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'
import { HandOvers } from '../../../support/storages/hand-overs.ts'

const server = await postgres()
const job = defineContract<string>({ name: 'job', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
let scope: AsyncDisposableStack
let url: string
let client: pg.Client
let observer: pg.Client
/** The notifications of new rows. */
let heard: string[]
/** The attempts of each message. */
let runs: Map<string, number[]>

beforeEach(async () => {
  scope = new AsyncDisposableStack()
  url = scope.use(await server.migratedDatabase()).url
  ;[client, observer] = [await connect(url), await connect(url)]
  ;[heard, runs] = [[], new Map()]
  const { rows } = await observer.query<{ name: string }>(
    "select substring(prosrc from 'pg_notify\\(''(.*?)''') as name from pg_proc where proname = 'inbox_append'",
  )
  observer.on('notification', ({ payload = '' }) => /^(?:in|out)box/u.test(payload) && heard.push(payload))
  await observer.query(`listen "${String(rows[0]?.name)}"`)
})
afterEach(() => scope.disposeAsync())

async function connect(to: string): Promise<pg.Client> {
  const opened = scope.adopt(new pg.Client(to), (one) => one.end()).on('error', () => undefined)
  await opened.connect()
  return opened
}

const startProxy = async () => scope.use(await startTcpProxy({ port: Number(new URL(url).port) }))
const count = async (from: string) => (await observer.query(`select from ${from}`)).rowCount
const isEmpty = async () =>
  (await count('litebus.inbox_queue union all select from litebus.outbox_queue')) === 0

/** An instance without a periodic poll, so that a lost wake-up fails the test. */
async function startInstance({
  connection = url,
  handle,
  ...options
}: Partial<BusOptions<PostgresTransaction>> & {
  readonly connection?: string
  readonly handle?: (text: string) => Promise<unknown> | undefined
} = {}) {
  const handOvers = new HandOvers()
  const storage = postgresStorage({ connection, listen: url, schema: 'litebus', logger })
  const handlers = (options.transport ? [placed] : [job]).map((contract) =>
    defineHandler({
      contract,
      async handle(text, { attempt }) {
        runs.getOrInsert(text, []).push(attempt)
        await handle?.(text)
      },
    }),
  )
  const bus = scope.use(
    createBus({
      storage: handOvers.watch(storage),
      handlers,
      worker: { pollMs: 600_000 },
      logger,
      ...options,
    }),
  )
  await bus.start()
  /** Leaves a transaction open whose send has skipped the notification. A processor has to be idle for that. */
  const beginUnannounced = async (
    transaction: pg.ClientBase = client,
    orderingKey: string = randomUUID(),
  ) => {
    let sent = { text: '', id: '' }
    await until(
      async () => {
        const text = randomUUID()
        await transaction.query('begin')
        const sendOptions = { transaction, orderingKey }
        await (options.transport ? bus.publish(placed, text, sendOptions) : bus.send(job, text, sendOptions))
        sent = { text, id: (await handOvers.note(transaction)) ?? '' }
        if (sent.id === '') await transaction.query('rollback')
        return sent.id !== ''
      },
      { intervalMs: 100 },
    )
    await observer.query('select')
    heard.length = 0
    return sent
  }
  /** Repeats until a row is handed over without any notification, since a poll may come first. */
  const handOver = (transaction: pg.ClientBase = client, commit = () => transaction.query('commit')) =>
    until(async () => {
      const { text, id } = await beginUnannounced(transaction)
      await commit()
      await until(async () => runs.has(text) && (await isEmpty()))
      expect(runs.get(text)).toEqual([1])
      return handOvers.ids.has(id) && heard.length === 0
    })
  // A process that has leased nothing yet makes no claims for five seconds.
  await (options.transport ? bus.publish(placed, 'first') : bus.send(job, 'first'))
  await until(isEmpty)
  return { bus, handOvers, beginUnannounced, handOver }
}

it('hands a job to the worker of its sender, without a notification', async () => {
  const { handOver, handOvers } = await startInstance()
  const pool = scope.adopt(trackTransactions(new pg.Pool({ connectionString: url })), (one) => one.end())
  const pooled = scope.adopt(await pool.connect(), (one) => {
    one.release()
  })
  await handOver(pooled)
  await handOver(client, () => client.query({ name: 'prepared', text: 'end' }))
  await handOver(client, () => client.query('commit; begin; select 1; rollback'))
  expect(handOvers.ids.size).toBeGreaterThanOrEqual(3)
})

it('hands an event to the relay of its sender', async () => {
  const { handOver, handOvers } = await startInstance({
    service: 'shop',
    transport: memoryTransport({ broker: memoryBroker() }),
    publishes: [placed],
    relay: { pollMs: 600_000 },
  })
  await handOver()
  expect(handOvers.ids.size).toBeGreaterThanOrEqual(1)
})

it('runs a job before the transaction that follows its commit has ended', async () => {
  const { beginUnannounced } = await startInstance()
  const { text } = await beginUnannounced()
  await client.query('commit and chain')
  await until(() => runs.has(text))
  expect(client.getTransactionStatus()).toBe('T')
})

it.each([2, 40])('runs all %d jobs of a transaction, in the order of their key', async (length) => {
  const { bus, beginUnannounced } = await startInstance()
  const texts = [(await beginUnannounced(client, 'key')).text]
  while (texts.length < length) {
    texts.push(randomUUID())
    await bus.send(job, String(texts.at(-1)), { transaction: client, orderingKey: 'key' })
  }
  await client.query('commit')
  await until(isEmpty)
  expect([...runs].slice(1)).toEqual(texts.map((text) => [text, [1]]))
})

it.each([
  ['a rollback', 'select', 'rollback'],
  ['a failed statement', 'select 1 / 0', 'commit'],
  [
    'a failed commit',
    'create table seats (n int unique initially deferred); insert into seats values (1), (1)',
    'commit',
  ],
])('runs nothing that %s has undone', async (_, work, end) => {
  const { beginUnannounced, handOver } = await startInstance()
  const { text } = await beginUnannounced()
  await client.query(work).catch(() => undefined)
  await client.query(end).catch(() => undefined)
  await handOver()
  expect(runs.has(text)).toBe(false)
})

it('runs what a rollback to a savepoint has kept, and nothing else', async () => {
  const { bus, beginUnannounced } = await startInstance()
  const { text } = await beginUnannounced()
  await client.query('savepoint inner_work')
  await bus.send(job, 'undone', { transaction: client })
  await client.query('rollback to inner_work; commit')
  await until(isEmpty)
  expect([runs.get(text), runs.get('undone')]).toEqual([[1], undefined])
})

it('does not mistake the commit of the previous transaction for that of a send', async () => {
  const { bus, handOvers, beginUnannounced } = await startInstance()
  const { text } = await beginUnannounced()
  const next = client.query('commit; begin')
  await Promise.all([next, bus.send(job, 'next', { transaction: client })])
  expect(await handOvers.note(client)).toBeUndefined()
  await until(async () => runs.has(text) && (await isEmpty()))
  await client.query('commit')
  await until(() => runs.has('next'))
  expect(runs.get('next')).toEqual([1])
})

it('notifies the other instances if its handlers have stopped before the commit', async () => {
  const { bus, beginUnannounced } = await startInstance()
  await startInstance()
  const { text } = await beginUnannounced()
  await bus.stopHandlers()
  await client.query('commit')
  await until(() => runs.has(text))
  expect(runs.get(text)).toEqual([1])
})

it("lets the application commit after the bus has stopped, and leaves the row to the others' polls", async () => {
  const { bus, beginUnannounced } = await startInstance()
  await startInstance({ worker: {} })
  const { text } = await beginUnannounced()
  await bus.stop()
  expect(await client.query('commit')).toMatchObject({ command: 'COMMIT' })
  await until(() => runs.has(text))
})

it('runs a job whose commit has lost its answer', async () => {
  const { beginUnannounced } = await startInstance()
  const proxy = await startProxy()
  const unlucky = await connect(proxy.through(url))
  const { text } = await beginUnannounced(unlucky)
  const lost = proxy.loseAnswerTo(/commit/u)
  await expect(unlucky.query('commit')).rejects.toThrow()
  expect(String(await lost)).toContain('COMMIT')
  await until(() => heard.length > 0 && runs.has(text))
})

it('takes no attempt from a job whose claim has lost its answer', async () => {
  const proxy = await startProxy()
  const { beginUnannounced } = await startInstance({ connection: proxy.through(url) })
  let answer = ''
  // A poll may take the row before the claim does.
  await until(async () => {
    const { text, id } = await beginUnannounced()
    void proxy.loseAnswerTo(/inbox_claim/u).then((bytes) => (answer = String(bytes)))
    await client.query('commit')
    await until(isEmpty)
    expect(runs.get(text)).toEqual([1])
    return answer.includes(id)
  })
})

/** Commits a job whose claim begins, but does not reach the server before the proxy resumes. */
async function stallClaim() {
  const proxy = await startProxy()
  const instance = await startInstance({ connection: proxy.through(url) })
  let [text, hasBegun] = ['', false]
  instance.handOvers.onClaim = () => {
    hasBegun = true
    proxy.stall()
  }
  scope.defer(() => {
    proxy.resume()
  })
  await until(async () => {
    ;({ text } = await instance.beginUnannounced())
    await client.query('commit')
    await until(() => hasBegun || runs.has(text))
    return hasBegun && !runs.has(text)
  })
  instance.handOvers.onClaim = undefined
  return { ...instance, proxy, text }
}

it('releases a job whose claim is under way at a stop, and notifies the other instances', async () => {
  const { bus, proxy, text } = await stallClaim()
  const stopped = bus.stop()
  proxy.resume()
  await stopped
  expect(runs.has(text)).toBe(false)
  expect(await count('litebus.inbox_queue where attempts = 0 and lease_expires_at is null')).toBe(1)
  expect(heard).not.toEqual([])
})

it('notifies the other instances of a job that another session has locked during its claim', async () => {
  const { proxy } = await stallClaim()
  await client.query('begin; select from litebus.inbox_queue for update')
  proxy.resume()
  await until(() => heard.length > 0)
  expect(heard[0]).toBe('inbox:default')
  await client.query('rollback')
})

it('runs a job after the one of its key that another instance is running', async () => {
  const gate = Promise.withResolvers<undefined>()
  const other = await startInstance({ handle: (text) => (text === 'slow' ? gate.promise : undefined) })
  const { beginUnannounced } = await startInstance({
    handle: (text) => (text === 'slow' ? gate.promise : undefined),
  })
  scope.defer(gate.resolve.bind(undefined, undefined))
  await other.handOver()
  await other.bus.send(job, 'slow', { orderingKey: 'key' })
  await until(() => runs.has('slow'))
  const { text } = await beginUnannounced(client, 'key')
  await client.query('commit')
  await until(async () => (await count('litebus.inbox_queue where is_anchor')) === 1)
  expect(runs.has(text)).toBe(false)
  gate.resolve(undefined)
  await until(() => runs.has(text))
})

it('spreads slow jobs that one instance commits over all instances', async () => {
  const gate = Promise.withResolvers<undefined>()
  const running: number[] = []
  const start = (index: number) =>
    startInstance({
      worker: { concurrency: 3 },
      handle: (text) => (text.startsWith('slow') ? (running.push(index), gate.promise) : undefined),
    })
  await start(0)
  const { bus, handOver } = await start(1)
  scope.defer(gate.resolve.bind(undefined, undefined))
  await handOver()
  for (let sent = 0; sent < 6; sent += 1) {
    await client.query('begin')
    await bus.send(job, `slow ${String(sent)}`, { transaction: client })
    await client.query('commit')
  }
  await until(() => running.length === 6)
  expect(running.toSorted()).toEqual([0, 0, 0, 1, 1, 1])
})
