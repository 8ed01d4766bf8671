import { afterAll, beforeAll, expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
} from '@litebus/core'
import { citusStorage, type NodeAddress } from '@litebus/storage-citus'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { ClusterAdmin } from '../../../support/citus/cluster-admin.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/eventually.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

// Each installation and each move takes seconds.
jest.setTimeout(300_000)

const contract = defineContract<string>({ name: 'placed', version: 1 })
const elsewhere = { code: 'STORE_UNAVAILABLE', message: expect.stringContaining('another Citus node') }

await describeWithServices('a partition on Citus', ['startCitus'], ({ startCitus }) => {
  let admin: ClusterAdmin
  beforeAll(async () => {
    admin = new ClusterAdmin(await startCitus())
  }, 600_000)
  afterAll(() => admin[Symbol.asyncDispose](), 120_000)

  async function open(options = admin.options(1)) {
    const handled: string[] = []
    const storage = citusStorage(options)
    const bus = createBus({
      storage,
      logger,
      handlers: [defineHandler({ contract, handle: (text) => void handled.push(text) })],
    })
    await bus.prepare()
    return {
      bus,
      options,
      handled,
      schema: `${options.schema}_p0`,
      store: storage.partitions.stores.get('p0'),
      [Symbol.asyncDispose]: () => bus[Symbol.asyncDispose](),
    }
  }

  const untilMoveWaits = (source: NodeAddress) =>
    eventually(
      async () => {
        expect(
          await admin.query(`select from pg_locks where not granted and mode = 'ExclusiveLock'`, [], source),
        ).toHaveLength(1)
      },
      { expectation: 'a move that waits' },
    )

  it('makes a move wait for an open transaction, and keeps the order of a key there and back', async () => {
    await using service = await open()
    const { bus, schema, handled } = service
    const source = await admin.nodeOf(schema)
    const { moved } = await bus.transaction(async (transaction) => {
      await bus.send(contract, '1', { transaction, orderingKey: 'k' })
      const moving = admin.move(schema)
      await untilMoveWaits(source)
      return { moved: moving }
    })
    await moved
    for (const text of ['2', '3']) await bus.send(contract, text, { orderingKey: 'k' })
    await admin.move(schema, 'auto', source)
    await bus.send(contract, '4', { orderingKey: 'k' })
    await bus.start()
    await until(() => handled.length === 4)
    expect(handled).toEqual(['1', '2', '3', '4'])
  })

  it.each(['coordinator', 'source', 'target'] as const)(
    'stays in place if the %s crashes at the end of a move',
    async (role) => {
      await using service = await open()
      const { bus, schema, handled } = service
      const source = await admin.nodeOf(schema)
      const target = (await admin.workers()).find((node) => admin.urlOf(node) !== admin.urlOf(source))
      await bus.send(contract, '1', { orderingKey: 'k' })
      await using holder = await admin.connect(source)
      await holder.query(`begin; select ${schema}.citus_enter()`)
      const failure = admin.move(schema, 'auto').catch((error: unknown) => error)
      await untilMoveWaits(source)
      await admin.crash({ coordinator: undefined, source, target }[role])
      await holder.end()
      expect(await failure).toBeDefined()
      await bus.send(contract, '2', { orderingKey: 'k' })
      await admin.move(schema)
      await bus.start()
      await until(() => handled.length === 2)
      expect(handled).toEqual(['1', '2'])
    },
  )

  // An online move waits only for the WAL that has been written, so it could miss an asynchronous commit.
  it('has flushed a write when its commit returns, whenever synchronous_commit was turned off', async () => {
    await using service = await open()
    const { bus, schema } = service
    await admin.move(schema)
    await using observer = await admin.connect(await admin.nodeOf(schema))
    const statements = new Map([
      ['off', 'set local synchronous_commit = off'],
      ['savepoint', 'savepoint s'],
      ['rollback', 'rollback to s'],
      ['immediate', 'set constraints all immediate'],
    ])
    await bus.send(contract, 'adopts')
    const orders = [
      'off, send',
      'send, off',
      'savepoint, send, rollback, send, off',
      'send, immediate, off, send',
      'immediate, send, off',
    ]
    // The server also flushes by itself, which could hide the fault in a single round.
    for (const steps of orders.flatMap((order) => Array<string>(10).fill(order))) {
      const written = await bus.transaction(async (transaction) => {
        for (const text of steps.split(', ').map((step) => statements.get(step)))
          await (text === undefined ? bus.send(contract, 'a', { transaction }) : transaction.query(text))
        return (await observer.query<{ lsn: string }>('select pg_current_wal_insert_lsn() as lsn')).rows[0]
      })
      const { rows } = await observer.query('select pg_current_wal_flush_lsn() > $1 as flushed', [
        written?.lsn,
      ])
      expect({ steps, rows }).toEqual({ steps, rows: [{ flushed: true }] })
    }
  })

  it('refuses a transaction on the coordinator', async () => {
    await using service = await open()
    const { bus } = service
    await using transaction = await admin.connect()
    for (const write of [
      () => bus.send(contract, 'a', { transaction }),
      () => bus.schedule(contract, 'a', { transaction, key: 'k', afterMs: 0 }),
      () => bus.cancel(contract, { transaction, key: 'k' }),
    ]) {
      await transaction.query('begin')
      await expect(write()).rejects.toThrow('bus.transaction(work, { tenantId })')
      await transaction.query('rollback')
    }
    await expect(transaction.query(`select ${service.schema}.enqueue('placed', '1')`)).rejects.toThrow(
      'expected the node of the partition',
    )
  })

  // Citus may prepare such a transaction, and only warns if its commit fails. A later message could then overtake this one.
  it('accepts a message from a trigger only if the transaction began on its node', async () => {
    await using service = await open()
    const { bus, schema, store } = service
    await using coordinator = await admin.connect()
    for (const text of [
      'set citus.enable_unsafe_triggers = on',
      `create table ${schema}.orders (id int)`,
      `create function ${schema}.announce() returns trigger language plpgsql
        as $$ begin perform ${schema}.enqueue('placed', '1'); return null; end $$`,
      `create trigger announce after insert on ${schema}.orders for each row execute function ${schema}.announce()`,
    ])
      await coordinator.query(text)
    const insert = `insert into ${schema}.orders values (1)`
    await expect(coordinator.query(insert)).rejects.toThrow('found one that began on another node')
    await bus.transaction((transaction) => transaction.query(insert))
    expect((await store?.inbox.query({}))?.records).toHaveLength(1)
  })

  it('refuses a completion on the coordinator', async () => {
    await using transaction = await admin.connect()
    const failures: unknown[] = []
    const handler = defineHandler<string, PostgresTransaction>({
      contract,
      async handle(_, context) {
        await transaction.query('begin')
        await context.completeIn(transaction).catch((error: unknown) => failures.push(error))
        await transaction.query('rollback')
      },
    })
    await using bus = createBus({ storage: citusStorage(admin.options(1)), logger, handlers: [handler] })
    await bus.start()
    await bus.send(contract, 'a')
    await until(() => failures.length > 0)
    expect(String(failures[0])).toContain('bus.transaction(work, { tenantId })')
  })

  it('refuses a snapshot from before a move, on both nodes', async () => {
    await using service = await open()
    const { bus, schema } = service
    await using scope = new AsyncDisposableStack()
    const clients = await Promise.all(
      (await admin.workers()).map(async (node) => scope.use(await admin.connect(node))),
    )
    for (const client of clients) await client.query('begin isolation level repeatable read; select')
    await admin.move(schema)
    await bus.send(contract, 'adopts')
    for (const transaction of clients)
      await expect(bus.send(contract, 'a', { transaction })).rejects.toMatchObject(elsewhere)
  })

  it('neither reads nor writes the shards that a move has left behind', async () => {
    await using reader = await open()
    await using writer = await open(reader.options)
    const [{ shard } = { shard: '' }] = await admin.query<{ shard: string }>(
      `select relocations ->> 'dedup' as shard from ${reader.options.schema}.citus_layout`,
    )
    // The lock of this read keeps Citus from dropping the table.
    await using stale = await admin.connect(await admin.nodeOf(reader.schema))
    await stale.query(`begin; select from ${shard}`)
    await admin.move(reader.schema)
    const { id } = await writer.bus.send(contract, 'a')
    expect(await reader.store?.inbox.get(id)).toBeDefined()
    await expect(stale.query(`delete from ${shard}`)).rejects.toMatchObject({ code: 'LB010' })
  })

  it('follows the rebalancer, with the business tables in its schema', async () => {
    await admin.dropSchemas()
    const options = admin.options(1)
    const table = `${options.schema}_p0.orders`
    const handler = defineTransactionalHandler<string, PostgresTransaction>({
      contract,
      async handle(id, { transaction }) {
        await transaction.query(`insert into ${table} values ($1)`, [id])
      },
    })
    await using bus = createBus({ storage: citusStorage(options), logger, handlers: [handler] })
    await bus.start()
    await admin.query(`create table ${table} (id text primary key)`)
    await bus.send(contract, 'before')
    const source = await admin.nodeOf(`${options.schema}_p0`)
    const address = [source.host, source.port]
    await admin
      .query('select citus_drain_node($1, $2)', address)
      .finally(() => admin.query(`select citus_set_node_property($1, $2, 'shouldhaveshards', true)`, address))
    expect(await admin.nodeOf(`${options.schema}_p0`)).not.toEqual(source)
    await eventually(() => bus.send(contract, 'after'), { expectation: 'a send on the new node' })
    await eventually(
      async () => {
        expect(await admin.query(`select id from ${table}`)).toHaveLength(2)
        const liveOwners = `select from ${options.schema}.p0_owner where not pg_try_advisory_xact_lock_shared(session)`
        expect(await admin.query(liveOwners, [], await admin.nodeOf(`${options.schema}_p0`))).not.toEqual([])
      },
      { expectation: 'both rows, and the listening connection on the new node' },
    )
  })

  it('moves to a node that was added after its installation', async () => {
    const { spare } = admin.cluster
    if (spare === undefined) throw new Error('expected CITUS_SPARE_NODE')
    await admin.dropSchemas()
    await using scope = new AsyncDisposableStack()
    const { bus, schema, handled } = await open()
    scope.defer(async () => {
      await bus.stop()
      await admin.dropSchemas()
      await admin.query(
        'select citus_remove_node(nodename, nodeport) from pg_dist_node where (nodename, nodeport) = ($1, $2)',
        [spare.host, spare.port],
      )
    })
    await admin.query('select citus_add_node($1, $2)', [spare.host, spare.port])
    await admin.move(schema, 'block_writes', spare)
    await bus.send(contract, 'a')
    await bus.start()
    await until(() => handled.length === 1)
    expect(handled).toEqual(['a'])
  })

  it('works without the coordinator, also after a crash of its worker', async () => {
    const { hostname: host, port, href } = new URL(admin.urlOf())
    await using proxy = await startTcpProxy({ host, port: Number(port || 5432) })
    await using service = await open({ ...admin.options(1), connection: proxy.through(href) })
    await service.bus.start()
    proxy.refuse()
    await admin.crash(await admin.nodeOf(service.schema))
    await service.bus.send(contract, 'a')
    await until(() => service.handled.length === 1)
    expect(service.handled).toEqual(['a'])
  })
})
