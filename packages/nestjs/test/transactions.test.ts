import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it, jest } from '@jest/globals'
import { jobOf, sendBatch, type WorkflowContext } from '@litebus/bus'
import {
  defineContract,
  defineJob,
  failureOf,
  postpone,
  reject,
  retry,
  silentLogger,
  StoreUnavailableError,
  type FailedMessage,
  type HandlerResult,
} from '@litebus/core'
import { defineSaga, readSaga } from '@litebus/saga'
import { memoryStorage } from '@litebus/storage-memory'
import { Inject } from '@nestjs/common'
import { LiteBusService, OnMessage, OnWorkflow, provideSaga, type TransactionHostLike } from '../src/index.ts'
import { getTestBus, withTestBus } from '../src/testing.ts'
import { application, Transactional, TransactionHost } from './host-application.ts'
import { invoiced, placed, start, type Order } from './fixture.ts'

class Billing {
  @Inject(LiteBusService) bus!: LiteBusService
  finish: () => HandlerResult = () => undefined

  @Transactional()
  @OnMessage(placed, { transactional: true, maxAttempts: 1 })
  async issue(order: Order) {
    await this.bus.send(invoiced, order)
    return this.finish()
  }
}
const fail = (): never => {
  throw new Error('failed')
}

it('commits the transaction of a handler that returns a value', async () => {
  await using app = await application([Billing]).start()
  app.get(Billing).finish = () => ({ id: 7 }) as never
  const bus = getTestBus(app)
  await bus.deliver(placed, { id: 'a' })
  expect([(await bus.sent(invoiced)).length, await bus.deadLetters()]).toEqual([1, []])
})

it('joins a send to @Transactional(), and stores one outside of it alone', async () => {
  await using app = await application([Billing]).start()
  const billing = app.get(Billing)
  await billing.issue({ id: 'committed' })
  billing.finish = fail
  await expect(billing.issue({ id: 'rolled back' })).rejects.toThrow('failed')
  await billing.bus.send(invoiced, { id: 'alone' })
  expect((await getTestBus(app).sent(invoiced)).map(({ payload }) => payload.id)).toEqual([
    'committed',
    'alone',
  ])
})

it.each([
  ['a throw', fail, [{ error: 'failed' }]],
  ['retry', () => retry({ code: 'BUSY' }), [{ code: 'BUSY' }]],
  ['reject', () => reject({ code: 'BAD' }), [{ code: 'BAD' }]],
  ['postpone', () => postpone({ afterMs: 600_000 }), []],
])('rolls a handler back after %s', async (_, finish, letters) => {
  await using app = await application([Billing]).start()
  app.get(Billing).finish = finish
  const bus = getTestBus(app)
  await bus.deliver(placed, { id: '7' })
  expect(await bus.sent(invoiced)).toEqual([])
  expect(await bus.deadLetters()).toMatchObject(letters)
})

it.each([{}, { transactionHost: false }])(
  'lets a late send share the outcome of its handler, with %j',
  async (options) => {
    const late = new Map<string, () => Promise<unknown>>()
    class Branching {
      @Inject(LiteBusService) bus!: LiteBusService
      @OnMessage(placed, { transactional: true })
      issue(order: Order) {
        late.set(
          order.id,
          AsyncLocalStorage.bind(() => this.bus.send(invoiced, order)),
        )
        return order.id === 'bad' ? reject({ code: 'BAD' }) : undefined
      }
    }
    await using app = await application([Branching], { options }).start()
    for (const id of ['good', 'bad']) await getTestBus(app).deliver(placed, { id })
    await expect(late.get('good')?.()).resolves.toMatchObject({ outcome: 'sent' })
    await expect(late.get('bad')?.()).rejects.toThrow('rolled back')
  },
)

it('has completed the message when the answer to the commit is lost', async () => {
  await using app = await application([Billing]).start()
  const host = app.get<TransactionHostLike>(TransactionHost)
  const commit = host.withTransaction.bind(host)
  jest.spyOn(host, 'withTransaction').mockImplementationOnce((work) => commit(work).then(fail))
  const bus = getTestBus(app)
  await bus.deliver(placed, { id: '7' })
  expect(await bus.sent(invoiced)).toHaveLength(1)
  expect(await bus.deadLetters()).toEqual([])
})

it('uses no attempt while the host cannot open a transaction, and says so once', async () => {
  const warn = jest.fn()
  const { builder, storage } = application([Billing])
  await using app = await start(withTestBus(builder, { storage, logger: { ...silentLogger, warn } }))
  const open = jest.spyOn(app.get<TransactionHostLike>(TransactionHost), 'withTransaction')
  open.mockRejectedValue(new Error('the pool is exhausted'))
  const bus = getTestBus(app)
  await bus.deliver(placed, { id: '7' })
  await bus.deliver(placed, { id: '8' })
  const waiting = { state: 'awaiting', attempts: 0 }
  expect((await storage.inbox.query({})).records).toMatchObject([waiting, waiting])
  expect(warn.mock.calls).toMatchObject([[expect.stringContaining('could not open'), { error: 'Error' }]])
})

it('does not start a handler that gets its transaction during the shutdown', async () => {
  const { builder, storage } = application([Billing])
  await using app = await start(builder)
  const bus = app.get(LiteBusService).unwrap()
  const host = app.get<TransactionHostLike>(TransactionHost)
  const open = host.withTransaction.bind(host)
  const stopped = new Promise((resolve) => {
    jest.spyOn(host, 'withTransaction').mockImplementationOnce((work) => {
      resolve(bus.stopHandlers())
      return open(work)
    })
  })
  const { id } = await bus.send(placed, { id: '7' })
  await stopped
  expect(await storage.inbox.get(id)).toMatchObject({ state: 'awaiting', attempts: 0 })
})

it('runs a test bus in memory beside the transactions of a database', async () => {
  const { builder } = application([Billing], { isForeign: true, options: { requireTransaction: true } })
  await using app = await start(withTestBus(builder))
  await app.get(Billing).issue({ id: '1' })
  await getTestBus(app).deliver(placed, { id: '2' })
  expect(await getTestBus(app).sent(invoiced)).toHaveLength(2)
})

it('refuses a handler whose own @Transactional() would commit without the message', async () => {
  class Repeating {
    @OnMessage(placed)
    @Transactional()
    issue() {
      return Promise.resolve()
    }
  }
  await expect(application([Repeating]).start()).rejects.toThrow(/Repeating.issue.*set transactional: true/)
})

it('refuses to ignore a TransactionHost unless it is told to', async () => {
  await expect(application([], { options: { transactionHost: undefined } }).start()).rejects.toThrow(
    'inject TransactionHost',
  )
  await (await application([], { options: { transactionHost: false } }).start()).close()
})

it('refuses a storage for another library', async () => {
  await expect(application([], { isForeign: true }).start()).rejects.toThrow("wrap it in your ORM's adapter")
})

it.each([
  [
    'refuses a host on another database',
    (transaction: unknown) => transaction !== undefined,
    /same database/,
  ],
  ['starts while the database is unavailable', () => true, /started/],
  ['starts when the database has just returned', jest.fn(() => false).mockReturnValueOnce(true), /started/],
])('%s', async (_, fails, outcome) => {
  const timers = {
    ...memoryStorage().timers,
    cancel: (_timer: unknown, transaction: unknown) =>
      fails(transaction)
        ? Promise.reject(new StoreUnavailableError('no table'))
        : Promise.resolve('notFound'),
  }
  const { builder } = application([], { options: { storage: { ...memoryStorage(), timers } } })
  const running = start(builder).then((app) => app.close())
  expect(await running.then(() => 'started', String)).toMatch(outcome)
})

it('joins a batch to the transaction of the host, and writes it at once', async () => {
  const { storage, start } = application([Billing])
  const append = jest.spyOn(storage.outbox, 'append')
  await using app = await start()
  const host = app.get<TransactionHostLike>(TransactionHost)
  const send = (...ids: string[]) =>
    sendBatch(
      app.get(Billing).bus,
      invoiced,
      ids.map((id) => ({ message: { id } })),
    )
  await host.withTransaction(() => send('a', 'b'))
  expect(append).toHaveBeenCalledTimes(1)
  await expect(host.withTransaction(() => send('c', 'd').then(fail))).rejects.toThrow('failed')
  expect((await getTestBus(app).sent(invoiced)).map(({ payload }) => payload.id)).toEqual(['a', 'b'])
})

it('shares commits in transactions of the storage, and refuses that for those of the host', async () => {
  const transactions = new Set<unknown>()
  class Sharing {
    @OnMessage(placed, { transactional: true, maxPerCommit: 5 })
    issue(_: Order, { transaction }: { transaction?: unknown }) {
      transactions.add(transaction)
    }
  }
  await expect(application([Sharing]).start()).rejects.toThrow(/Sharing.issue.*no maxPerCommit/)
  await using app = await application([Sharing], { options: { transactionHost: false } }).start()
  for (const id of ['a', 'b']) await getTestBus(app).send(placed, { id })
  await getTestBus(app).runUntilIdle()
  expect(transactions.size).toBe(1)
})

it.each([false, true])(
  'stores results and reacts to failures with transactional: %s',
  async (transactional) => {
    const double = defineJob<number, number>({ name: 'double', version: 1 })
    const failed: number[] = []
    class Jobs {
      @OnMessage(double, { transactional })
      run(n: number) {
        return n > 0 ? 2 * n : reject({ code: 'BAD' })
      }

      @OnMessage(failureOf(double), { transactional })
      react({ message }: FailedMessage<number>) {
        failed.push(message)
      }
    }
    await using app = await application([Jobs]).start()
    const bus = app.get<LiteBusService>(LiteBusService)
    const run = async (n: number) =>
      jobOf(bus, double, (await bus.send(double, n)).id).wait({ timeoutMs: 60_000 })
    expect([await run(2), await run(-1), failed]).toMatchObject([{ result: 4 }, { state: 'failed' }, [-1]])
  },
)

it('runs the steps of a provided saga in transactions of the host', async () => {
  const state = defineContract<boolean>({ name: 'checkout', version: 1 })
  const provider = provideSaga({
    inject: [LiteBusService, TransactionHost],
    useFactory: (injected: LiteBusService, host: TransactionHostLike) =>
      defineSaga({
        state,
        steps: (steps) => [
          steps.start(placed, {
            key: ({ id }) => id,
            async handle(order, saga) {
              await injected.send(invoiced, order)
              return order.id === 'bad' ? reject({ code: 'BAD' }) : host.tx === saga.transaction
            },
          }),
        ],
      }),
  })
  await using app = await application([provider]).start()
  const bus = getTestBus(app)
  for (const id of ['good', 'bad']) await bus.deliver(placed, { id })
  expect(await bus.sent(invoiced)).toMatchObject([{ payload: { id: 'good' } }])
  expect(await readSaga(bus, { state }, 'good')).toMatchObject({ state: true })
  expect(await readSaga(bus, { state }, 'bad')).toBeUndefined()
})

it('sends a request from SQL to a decorated handler, beside a host and requireTransaction', async () => {
  const seen: Order[] = []
  class Orders {
    @OnMessage(placed)
    handle(order: Order): void {
      seen.push(order)
    }
  }
  const { storage, start: begin } = application([Orders], {
    options: { fromSql: [placed], requireTransaction: true },
  })
  await using app = await begin()
  const body = Buffer.from('{"payload":{"id":"7"}}')
  await storage.inbox.append([
    {
      id: crypto.randomUUID(),
      group: 'litebus-sql',
      contractName: 'litebus.sql:placed',
      contractVersion: 1,
      body,
    },
  ])
  await getTestBus(app).runUntilIdle()
  expect(seen).toEqual([{ id: '7' }])
})

it.each([{}, { transactionHost: false }])(
  'joins the sends of providers to their step, with %j',
  async (options) => {
    class Resuming {
      @Inject(LiteBusService) bus!: LiteBusService
      @OnWorkflow(placed, { backoff: { initialDelayMs: 0 } })
      async issue(_: Order, { transactionalStep }: WorkflowContext) {
        for (const name of 'ab') {
          await transactionalStep(name, async ({ attempt }) => {
            await this.bus.send(invoiced, { id: 'equal' })
            await this.bus.send(invoiced, { id: name + String(attempt) })
            if (attempt === 1 && name === 'b') fail()
          })
        }
      }
    }
    await using app = await application([Resuming], { options }).start()
    const bus = getTestBus(app)
    await bus.deliver(placed, { id: '7' })
    expect((await bus.sent(invoiced)).map(({ payload }) => payload.id)).toEqual([
      'equal',
      'a1',
      'equal',
      'b2',
    ])
  },
)

it('cleans up after the cancellation of a workflow, and gives it its revision', async () => {
  const rent = defineJob<Order>({ name: 'rent', version: 1 })
  class Renting {
    @Inject(LiteBusService) bus!: LiteBusService
    @OnWorkflow(rent, { revision: 2, onCancel: 'throw', onChange: 'wait', onWait: 'releaseKey' })
    async rent(_: Order, { sleep, transactionalStep, revision }: WorkflowContext) {
      try {
        await sleep('use', 60_000)
      } finally {
        const bill = () => this.bus.send(invoiced, { id: `revision ${String(revision)}` })
        await transactionalStep('bill', bill, { mustFinish: true, storeAttemptFirst: true })
      }
    }
  }
  await using app = await application([Renting]).start()
  const bus = getTestBus(app)
  const job = jobOf(bus, rent, (await bus.deliver(rent, { id: '7' })).id)
  await job.cancel()
  await bus.runUntilIdle()
  expect(await job.status()).toEqual({ state: 'cancelled' })
  expect((await bus.sent(invoiced)).map(({ payload }) => payload.id)).toEqual(['revision 2'])
})

it('refuses a transaction around a workflow', async () => {
  class Wrapped {
    @Transactional()
    @OnWorkflow(placed)
    issue(_: Order, { sleep }: WorkflowContext) {
      return sleep('nap', 1000)
    }
  }
  await expect(application([Wrapped]).start()).rejects.toThrow('use context.transactionalStep')
})
