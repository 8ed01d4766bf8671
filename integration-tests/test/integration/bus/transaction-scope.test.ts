import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it, jest } from '@jest/globals'
import { defineWorkflow, type BusStorage } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { manualClock } from '@litebus/conformance'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineJob,
  reject,
  silentLogger,
  type HandlerReturn,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { storageKinds, type StorageKind } from '../../../support/storages/tested-storages.ts'

const contractOf = (name: string) => defineContract<string>({ name, version: 1 })
const [effect, single, batch] = [contractOf('effect'), contractOf('single'), contractOf('batch')]
const flow = defineJob<null>({ name: 'flow', version: 1 })
const fail = () => Promise.reject(new Error('failed'))
const ended = { name: 'TransactionEndedError' }

async function open(kind: StorageKind, { requireTransaction = false } = {}) {
  const clock = manualClock()
  const storage: BusStorage<unknown> =
    kind === 'memory'
      ? memoryStorage({ clock })
      : kind === 'PostgreSQL'
        ? postgresStorage({ connection: (await testDatabase(kind)).url, clock, listen: false })
        : (await testDatabase(kind)).open()
  const warn = jest.fn()
  let act: () => HandlerReturn
  let inStep: () => Promise<void>
  const bus = await createTestBus({
    storage: { advanceTime: () => Promise.resolve(), ...storage },
    requireTransaction,
    logger: { ...silentLogger, warn },
    handlers: [
      defineHandler({ contract: effect, handle: () => undefined }),
      defineHandler({
        contract: single,
        transactional: true,
        maxAttempts: 1,
        handle: () => act(),
      }),
      defineBatchHandler({ contract: batch, handle: () => act() }),
      defineWorkflow({
        contract: flow,
        handle: (_, { transactionalStep }) =>
          transactionalStep('write', () => inStep(), { backoff: { initialDelayMs: 0 } }),
      }),
    ],
  })
  const emit = (text: string) => bus.send(effect, text)
  return {
    ...bus,
    clock,
    warn,
    emit,
    /** A transaction that sends and then throws. */
    failing: (text: string) => expect(bus.transaction(() => emit(text).then(fail))).rejects.toThrow('failed'),
    effects: async () => (await bus.sent(effect)).map(({ payload }) => payload).sort(),
    /** Runs `work` as a transactional step, which is repeated at once if it fails. */
    async runStep(work: (attempt: number) => Promise<void>) {
      let attempts = 0
      inStep = () => work((attempts += 1))
      await bus.send(flow, null)
      await bus.runUntilIdle()
    },
    /** Runs `work` as the handler of two messages. */
    async handle(contract: typeof single, work: typeof act) {
      act = work
      await bus.transaction(() => Promise.all([bus.send(contract, 'a'), bus.send(contract, 'b')]))
      await bus.runUntilIdle()
    },
  }
}

it('a nested transaction is refused in one that the storage has not opened, unless it is independent', async () => {
  const { url } = await testDatabase('PostgreSQL')
  await using scope = new AsyncDisposableStack()
  const client = scope.adopt(new pg.Client(url), (one) => one.end())
  await client.connect()
  const answers: unknown[] = []
  const bus = scope.use(
    await createTestBus({
      storage: postgresStorage({ connection: url }),
      logger: silentLogger,
      handlers: [
        defineHandler({ contract: effect, handle: () => undefined }),
        defineWorkflow({
          contract: flow,
          async transaction(work) {
            await client.query('begin')
            return work(client).finally(() => client.query('commit'))
          },
          handle: (_, { transactionalStep }) =>
            transactionalStep('write', async () => {
              const nested = bus.transaction(() => bus.send(effect, 'nested'))
              answers.push(await nested.catch(String))
              await bus.transaction(() => bus.send(effect, 'independent'), { independent: true })
            }),
        }),
      ],
    }),
  )
  await bus.deliver(flow, null)
  expect(answers).toEqual([expect.stringContaining('independent: true')])
  expect((await bus.sent(effect)).map(({ payload }) => payload)).toEqual(['independent'])
})

describe.each(storageKinds)('in %s', (kind) => {
  it('code that outlives a rollback cannot write for a minute, unless it asks for independence', async () => {
    await using bus = await open(kind)
    let late = AsyncLocalStorage.snapshot()
    const failing = bus.transaction(() => {
      late = AsyncLocalStorage.snapshot()
      return fail()
    })
    await expect(failing).rejects.toThrow('failed')
    for (const write of [
      () => bus.emit('ghost'),
      () => bus.schedule(effect, 'ghost', { key: 'k', afterMs: 0 }),
      () => bus.cancel(effect, { key: 'k' }),
      () => bus.transaction(() => bus.emit('ghost')),
    ]) {
      void late<unknown, []>(write)
      await expect(late<unknown, []>(write)).rejects.toMatchObject(ended)
    }
    await late(() => bus.transaction(() => bus.emit('independent'), { independent: true }))
    await bus.advance(60_000)
    await late(() => bus.emit('interval'))
    expect(await bus.effects()).toEqual(['independent', 'interval'])
  })

  it('a rollback takes nested transactions with it, but neither independent ones nor those of another bus', async () => {
    await using bus = await open(kind)
    await using other = await open('memory')
    const outer = bus.transaction(async () => {
      await bus.transaction(() => bus.emit('nested'))
      await bus.transaction(() => bus.emit('independent'), { independent: true })
      await other.transaction(() => Promise.all([other.emit('other'), bus.emit('through other')]))
      void bus.transaction(() => bus.emit('not awaited').then(() => bus.emit('late')))
      await fail()
    })
    await expect(outer).rejects.toThrow('failed')
    expect([await bus.effects(), await other.effects()]).toEqual([['independent'], ['other']])
  })

  it('a failed nested transaction undoes only its own writes, whatever runs beside it', async () => {
    await using bus = await open(kind)
    await bus.transaction(async () => {
      await Promise.all([
        bus.emit('a'),
        bus.failing('x'),
        bus.emit('b').then(() => bus.emit('c')),
        bus.transaction(() => Promise.all([bus.failing('y'), bus.emit('d')])),
        bus.transaction(() => Promise.all([bus.transaction(() => bus.emit('z')), fail()])).catch(String),
      ])
      void bus.failing('not awaited')
      void bus.transaction(() => bus.emit('e'))
    })
    expect(await bus.effects()).toEqual(['a', 'b', 'c', 'd', 'e'])
  })

  it('a failed nested transaction restores timers and frees idempotency keys', async () => {
    await using bus = await open(kind)
    const write = () =>
      Promise.all([bus.cancel(effect, { key: 'k' }), bus.send(effect, 'a', { idempotency: { key: 'k' } })])
    await bus.transaction(async () => {
      await bus.schedule(effect, 'timer', { key: 'k', afterMs: 600_000 })
      await expect(bus.transaction(() => write().then(fail))).rejects.toThrow('failed')
      expect(await write()).toMatchObject(['cancelled', { outcome: 'sent' }])
    })
  })

  it.each([
    ['commits', () => undefined, /committed/, ['inner', 'outer']],
    ['fails it by failing', fail, /whole transaction was rolled back/, []],
  ])('a nested transaction that waits for a write of the outer one %s', async (_, end, outcome, effects) => {
    await using bus = await open(kind)
    const outer = bus.transaction(async () => {
      const outside = AsyncLocalStorage.snapshot()
      const inner = bus.transaction(async () => {
        await bus.emit('inner')
        await Promise.all([outside(() => bus.emit('outer')), bus.clock.advance(5000)])
        await end()
      })
      await inner.catch(String)
      return 'committed'
    })
    expect(await outer.catch(String)).toMatch(outcome)
    expect(await bus.effects()).toEqual(effects)
  })

  it.each([false, true])(
    'with requireTransaction %s, a handler rolls back what has joined it',
    async (requireTransaction) => {
      await using bus = await open(kind, { requireTransaction })
      for (const contract of [single, batch]) {
        await bus.handle(contract, async () => {
          await bus.transaction(() => bus.emit('nested'))
          await bus.emit('bare')
          return reject({ code: 'NO' })
        })
        await bus.handle(contract, async () => {
          await Promise.all([bus.failing('failed'), bus.transaction(() => bus.emit(contract.name))])
        })
      }
      expect([...new Set(await bus.effects())]).toEqual(['batch', 'single'])
      expect((await bus.deadLetters()).map(({ code }) => code)).toEqual(['NO', 'NO', 'NO', 'NO'])
    },
  )

  it('a send of the bus rolls back with the transactional step that makes it', async () => {
    await using bus = await open(kind)
    await bus.runStep(async (attempt) => {
      await bus.emit(`attempt ${String(attempt)}`)
      if (attempt === 1) await fail()
    })
    expect(await bus.effects()).toEqual(['attempt 2'])
  })
})

it('a nested transaction contains its SQL, including errors and late statements', async () => {
  await using bus = await open('PostgreSQL')
  await bus.transaction(async (transaction) => {
    const sql = transaction as PostgresTransaction
    const insert = (n: number) => sql.query('insert into numbers values ($1)', [n])
    await sql.query('create table numbers (n int primary key)')
    const results = await Promise.allSettled([
      insert(1),
      bus.transaction(() => insert(10).then(() => insert(1))),
      insert(2),
      bus.transaction(() => insert(1).catch(String)),
      bus.transaction(() => Promise.all([insert(11).then(() => insert(12)), fail()])),
      bus.transaction(() => insert(3)),
    ])
    const duplicate = { reason: { code: '23505' } }
    expect(results).toMatchObject([{}, duplicate, {}, duplicate, { status: 'rejected' }, {}])
    expect((await sql.query('select array_agg(n order by n) n from numbers')).rows).toEqual([
      { n: [1, 2, 3] },
    ])
  })
})

it('a write that begins during the commit shares its outcome', async () => {
  await using bus = await open('PostgreSQL')
  const late: Promise<unknown>[] = []
  const work = (text: string, second: number) => async () => {
    await bus.transaction((sql) =>
      (sql as PostgresTransaction).query(
        `create temp table t (n int unique initially deferred); insert into t values (1), (${String(second)})`,
      ),
    )
    late.push(new Promise(setImmediate).then(() => bus.transaction(() => bus.emit(text))).catch(String))
  }
  await expect(bus.transaction(work('request', 1))).rejects.toMatchObject({ code: '23505' })
  await bus.handle(single, work('handler', 1))
  await bus.transaction(work('committed', 2))
  await Promise.all(late)
  expect(await bus.effects()).toEqual(['committed'])
})

it('a misspelt option of a transaction is refused', async () => {
  await using bus = await open('memory')
  await expect(bus.transaction(fail, { independant: true } as object)).rejects.toThrow('independent')
})
