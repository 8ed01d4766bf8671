import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { createBus, partitionedStorage, type BusStorage } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { defineSaga, readSaga } from '@litebus/saga'
import { postgresStorage } from '@litebus/storage-postgres'
import { kyselyStorage } from '@litebus/storage-postgres/kysely'
import { postgresTransport } from '@litebus/transport-postgres'
import { Kysely, PostgresDialect, type Transaction } from 'kysely'
import pg from 'pg'
import { postgres, until, type TestDatabase } from '../../../support/services/index.ts'

const task = defineContract<number>({ name: 'task', version: 1 })
const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
const logger = silentLogger
const timeoutMs = 120_000

let a: TestDatabase
let b: TestDatabase
beforeAll(async () => {
  a = await (await postgres()).createDatabase()
  b = await (await postgres()).createDatabase()
}, timeoutMs)
afterAll(async () => {
  for (const database of [a, b]) await database[Symbol.asyncDispose]()
})

const open = ({ url }: TestDatabase) => postgresStorage({ connection: url, logger })
const partitioned = <T>(
  storageOf: (database: TestDatabase) => BusStorage<T>,
  partitionOf = (tenantId: string): string | undefined => tenantId[0],
) => partitionedStorage({ partitions: { a: storageOf(a), b: storageOf(b) }, home: 'a', partitionOf })

it(
  'sends what SQL has enqueued in the right database, and keeps the rest as a dead letter',
  async () => {
    const handled: unknown[] = []
    await using bus = createBus({
      service: 'sql',
      storage: partitioned(open),
      fromSql: [task],
      handlers: [
        defineHandler({ contract: task, handle: (_, { partition }) => void handled.push(partition) }),
      ],
      logger,
    })
    await bus.prepare()
    for (const tenantId of ['a1', 'b1'])
      await bus.transaction(
        (client) => client.query("select litebus_sql.enqueue('task', '1', tenant_id => 'b1')"),
        { tenantId },
      )
    await bus.drain()
    expect(handled).toEqual(['b'])
    expect(await bus.storage.partitions?.stores.get('a')?.inbox.query({ states: ['parked'] })).toMatchObject({
      records: [{ failures: [{ code: 'WRONG_PARTITION' }] }],
    })
    await using next = createBus({ service: 'sql', storage: partitioned(open), sends: [task], logger })
    await expect(next.prepare()).resolves.toBeUndefined()
  },
  timeoutMs,
)

it(
  "joins an ORM's transaction on the tenant's database, and refuses one on another",
  async () => {
    const handled: unknown[] = []
    await using db = new Kysely<object>({
      dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString: b.url }) }),
    })
    await using bus = createBus({
      service: 'orm',
      storage: partitioned((database) =>
        kyselyStorage<Transaction<object>>(
          open(database),
          (pool) => new Kysely({ dialect: new PostgresDialect({ pool }) }),
        ),
      ),
      handlers: [
        defineTransactionalHandler<number, Transaction<object>>({
          contract: task,
          async handle(n, { send, partition }) {
            handled.push([partition, n])
            if (n === 1) await send(task, 2)
            else handled.push(await send(task, 3, { tenantId: 'a1' }).catch(String))
          },
        }),
      ],
      logger,
    })
    await bus.prepare()
    const send = (tenantId: string) =>
      db.transaction().execute((transaction) => bus.send(task, 1, { tenantId, transaction }))
    await expect(send('a1')).rejects.toThrow(/partition a.*found.* b/u)
    await send('b1')
    await bus.drain()
    expect(handled).toEqual([['b', 1], ['b', 2], expect.stringContaining('found one of partition b')])
  },
  timeoutMs,
)

it(
  'keeps a saga and its timeout with its tenant, on a test bus',
  async () => {
    const saga = defineSaga({
      state: defineContract<number>({ name: 'flow', version: 1 }),
      timeouts: { due: (state) => state * 10 },
      steps: ({ start }) => [
        start(task, {
          key: () => 'k',
          handle(n, context) {
            context.setTimeout('due', { afterMs: 60_000 })
            return n
          },
        }),
      ],
    })
    await using bus = await createTestBus({ service: 'sagas', storage: partitioned(open), sagas: [saga] })
    await bus.send(task, 1, { tenantId: 'a1' })
    await bus.send(task, 2, { tenantId: 'b1' })
    await bus.advance(61_000)
    expect(await bus.readSaga(saga, 'k', { tenantId: 'a1' })).toMatchObject({ state: 10 })
    expect(await readSaga(bus, saga, 'k', { tenantId: 'b1' })).toMatchObject({ state: 20 })
  },
  timeoutMs,
)

it.each(['a', 'b'])(
  'passes the events of a new tenant on to partition %s in order, while more arrive',
  async (target) => {
    const tenantId = `new-${target}`
    const directory = new Map<string, string>()
    const handled: string[] = []
    const transport = () => postgresTransport({ connection: a.url, logger })
    await using bus = createBus({
      service: 'billing',
      storage: partitioned(open, (id) => directory.get(id)),
      transport: transport(),
      handlers: [
        defineHandler({
          contract: placed,
          group: 'mail',
          handle: (n, { partition, headers }) => void handled.push([partition, n, headers['note']].join()),
        }),
      ],
      logger,
    })
    await using orders = createBus({
      service: 'orders',
      storage: open(a),
      transport: transport(),
      publishes: [placed],
      logger,
    })
    await bus.prepare()
    await bus.start()
    await orders.start()
    const numbers = Array.from({ length: 60 }, (_, n) => n)
    const publish = (n: number) =>
      orders.publish(placed, n, { tenantId, orderingKey: 'k', headers: { note: 'x' } })
    for (const n of numbers.slice(0, 20)) await publish(n)
    const home = bus.storage.partitions?.stores.get('a')
    await until(async () => (await home?.inbox.query({ tenants: [tenantId] }))?.records.length === 20, {
      timeoutMs,
    })
    expect(handled).toEqual([])
    directory.set(tenantId, target)
    for (const n of numbers.slice(20)) await publish(n)
    await until(() => handled.length >= numbers.length, { timeoutMs })
    expect(handled).toEqual(numbers.map((n) => [target, n, 'x'].join()))
  },
  timeoutMs,
)

it(
  'follows a moved tenant at its first send or transaction',
  async () => {
    const handled: unknown[] = []
    let region = 'a'
    const create = () =>
      createBus({
        service: 'moves',
        storage: partitioned(open, () => region),
        handlers: [
          defineHandler({ contract: task, handle: (_, { partition }) => void handled.push(partition) }),
        ],
        logger,
      })
    {
      await using earlier = create()
      await earlier.prepare()
      for (const tenantId of ['x', 'y']) await earlier.send(task, 1, { tenantId })
    }
    await using bus = create()
    await bus.drain()
    region = 'b'
    await expect(bus.send(task, 2, { tenantId: 'x' })).rejects.toThrow('to return a')
    for (const tenantId of ['x', 'y'])
      await bus.storage.partitions?.stores
        .get('a')
        ?.inbox.partition?.forget?.(tenantId, { actor: 'me', reason: 'move', subject: tenantId })
    await bus.send(task, 2, { tenantId: 'x' })
    await bus.transaction(() => bus.send(task, 2, { tenantId: 'y' }), { tenantId: 'y' })
    await bus.drain()
    expect(handled).toEqual(['a', 'a', 'b', 'b'])
  },
  timeoutMs,
)

it(
  'counts the kept deliveries of each tenant, also those that sleep behind their key',
  async () => {
    await using storage = postgresStorage({ connection: a.url, schema: 'kept', logger })
    await storage.schema.migrate()
    const { inbox } = storage
    const group = 'litebus-unplaced'
    const row = (tenantId: string, more = {}) => ({
      id: crypto.randomUUID(),
      contractName: 'c',
      contractVersion: 1,
      body: Buffer.from('1'),
      group,
      tenantId,
      ...more,
    })
    const keyed = { orderingKey: 'k' }
    await inbox.append([
      row('ab', { ...keyed, visibility: { afterMs: 60_000 } }),
      row('ab', keyed),
      row('ab', keyed),
      row('b'),
      row('a', { ...keyed, group: 'mail' }),
    ])
    await inbox.lease({ owner: 'test', group, limit: 10, leaseMs: 60_000, maxAttempts: 3 })
    expect(await inbox.partition?.countUnplaced?.()).toEqual(new Map(Object.entries({ ab: 3, b: 1 })))
    expect(await inbox.partition?.findUnplaced?.(['a', 'aa', 'ab', 'abk', 'b'])).toEqual(['ab', 'b'])
  },
  timeoutMs,
)
