import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { createBus, sendBatch } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
} from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { createOutbox } from '@litebus/outbox'
import { readSaga } from '@litebus/saga'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { journalSaga, opened, work } from '../../../support/sagas/journal-saga.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const contract = defineContract<string>({ name: 'placed', version: 1 })

await describeWithServices('on Citus', ['startCitus'], ({ startCitus }) => {
  const cluster = new AsyncDisposableStack()
  let url: string
  let admin: pg.Pool

  // The distributed table `orders` rejects every transaction that does not use two-phase commit.
  beforeAll(async () => {
    url = cluster.use(await startCitus()).url
    const options = '-c citus.enable_unsafe_triggers=on'
    admin = cluster.adopt(new pg.Pool({ connectionString: url, options }), (pool) => pool.end())
    await admin.query('create table orders (id text primary key)')
    cluster.defer(async () => {
      await admin.query('drop table orders')
      await admin.query('drop function if exists require_two_phases')
    })
    await admin.query(`select create_distributed_table('orders', 'id', shard_count => 4)`)
    await admin.query(`create function require_two_phases() returns trigger language plpgsql as $$ begin
      assert current_query() ilike 'prepare transaction%', 'one-phase commit'; return null; end $$`)
    await admin.query(`create constraint trigger two_phases after insert on orders initially deferred
      for each row execute function require_two_phases()`)
  }, 600_000)
  afterAll(() => cluster.disposeAsync())

  function open(scope: AsyncDisposableStack, options = '') {
    const schema = `citus_${randomUUID().slice(0, 8)}`
    scope.adopt(schema, async () => {
      await admin.query(`drop schema if exists ${schema} cascade`)
    })
    const pool = scope.adopt(new pg.Pool({ connectionString: url, options }), (own) => own.end())
    return { schema, storage: scope.use(postgresStorage({ pool, schema, logger })) }
  }
  const insert = async (transaction: PostgresTransaction, id: string = randomUUID()): Promise<void> => {
    await transaction.query('insert into orders values ($1)', [id])
  }
  const untilStored = (id: string) =>
    eventually(
      () =>
        expect(admin.query('select from orders where id = $1', [id])).resolves.toMatchObject({ rowCount: 1 }),
      {
        expectation: 'the order of the handler',
      },
    )

  it.each(testedLibraries)('every write in a transaction of $name commits in two phases', async (tested) => {
    await using scope = new AsyncDisposableStack()
    const { storage: plain } = open(scope)
    const library = scope.adopt(await tested.open(url), async (opened) => {
      await opened.close()
    })
    const storage = library.storage(plain)
    const withOrder = async (write: (transaction: never) => Promise<unknown>, id: string = randomUUID()) => {
      await library.transaction(async (transaction) => {
        await library.insert(transaction, id)
        await write(transaction)
      })
    }
    const handler = defineHandler<string>({
      contract,
      handle: (id, { completeIn }) => withOrder(completeIn, id),
    })
    const bus = scope.use(createBus({ storage, handlers: [handler], logger }))
    await bus.start()
    const outbox = createOutbox({ store: storage.outbox, contracts: [contract] })
    const { generation } = await plain.dedup.claim('key', 60_000)
    const id = randomUUID()
    await withOrder((transaction) => bus.send(contract, id, { transaction }))
    await withOrder((transaction) => outbox.enqueue(contract, id, { transaction, orderingKey: 'k' }))
    for (const afterMs of [600_000, 900_000])
      await withOrder((transaction) => bus.schedule(contract, id, { transaction, key: id, afterMs }))
    await withOrder((transaction) => bus.cancel(contract, { transaction, key: id }))
    await withOrder((transaction) => storage.dedup.complete('key', generation, { transaction }))
    await untilStored(id)
    expect(await plain.dedup.claim('key', 60_000)).toMatchObject({ state: 'completed' })
  })

  it.each(['', '-c citus.enable_schema_based_sharding=on', '-c citus.use_citus_managed_tables=on'])(
    'transactional handlers and consumers commit in two phases, with the options "%s"',
    async (options) => {
      await using scope = new AsyncDisposableStack()
      const { storage } = open(scope, options)
      const handler = defineTransactionalHandler<string, PostgresTransaction>({
        contract,
        handle: (id, { transaction }) => insert(transaction, id),
      })
      const bus = scope.use(createBus({ storage, handlers: [handler], worker: { maxAttempts: 1 }, logger }))
      await bus.start()
      // In a backlog, each commit also begins the next transaction.
      const backlog = Array.from({ length: 300 }, () => ({ message: randomUUID() }))
      await sendBatch(bus, contract, backlog)
      for (const { message } of backlog) await untilStored(message)
      const { generation } = await storage.dedup.claim('key', 60_000)
      expect(await storage.dedup.completeInTransaction({ key: 'key', generation }, insert)).toBe('applied')
      expect(await storage.operations.diagnose?.([])).toEqual([])
      await expect(storage.transaction(insert)).rejects.toMatchObject({
        cause: { message: expect.stringContaining('commit') },
      })
    },
  )

  it('a backlog of sagas and their jobs commits in two phases under tenant limits, and can be erased', async () => {
    await using scope = new AsyncDisposableStack()
    const { storage } = open(scope)
    const saga = journalSaga({ after: (_, { transaction }) => insert(transaction as PostgresTransaction) })
    const handler = defineTransactionalHandler({
      contract: work,
      handle: (text, { transaction }) => insert(transaction as PostgresTransaction).then(() => text.length),
    })
    const worker = { maxAttempts: 1, tenantLimits: { concurrency: 4 } }
    const bus = scope.use(createBus({ storage, sagas: [saga], handlers: [handler], worker, logger }))
    const ids = Array.from({ length: 100 }, (_, n) => String(n))
    const options = { tenantId: 't' }
    await bus.prepare()
    await sendBatch(
      bus,
      opened,
      ids.map((id) => ({ message: { id, text: 'a', does: 'sendJob' as const, timeoutMs: 0 }, options })),
    )
    await bus.start()
    for (const id of ids)
      await eventually(
        async () => {
          expect((await readSaga(bus, saga, id, options))?.state.sort()).toEqual(['a', 'a 1', 'due'])
        },
        { expectation: 'the start, the report and the timeout' },
      )
    const operations = createOperations({
      storage,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    await operations.erase({ tenant: 't', cancelUnfinished: true }, by)
    expect(await operations.sagaState({ saga: saga.name, key: '7', tenant: 't' })).toBeUndefined()
  })

  it('doctor reports a schema from a script, until a heartbeat prepares it', async () => {
    await using scope = new AsyncDisposableStack()
    const { storage } = open(scope)
    await admin.query(storage.schema.installationSql())
    expect(await storage.operations.diagnose?.([])).toMatchObject([
      { problem: expect.stringContaining('prepared for Citus') },
    ])
    await storage.instances.announce({ id: randomUUID(), sources: [], handles: [], sends: [] }, 1000)
    expect(await storage.operations.diagnose?.([])).toEqual([])
  })

  it('a distributed schema is refused by name', async () => {
    await using scope = new AsyncDisposableStack()
    const { storage, schema } = open(scope)
    await storage.schema.migrate()
    await admin.query('select citus_schema_distribute($1)', [schema])
    await expect(storage.schema.migrate()).rejects.toThrow(/Citus manages \w+: undo this/u)
  })
})
