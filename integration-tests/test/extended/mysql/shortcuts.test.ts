/* The ways in which the storage saves statements. Most instances here neither poll nor peek, so a lost wake-up fails the test. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, handlersFor, silentLogger as logger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import {
  mysqlStorage,
  type MysqlStorage,
  type MysqlStorageOptions,
  type MysqlTransaction,
} from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createPool } from 'mysql2/promise'
import { createAccount } from '../../../../packages/storage-mysql/test/accounts.ts'
import { tracePaths, type Path } from '../../../fixtures/workers/mysql-paths.ts'
import { until } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import type { TestDatabase } from '../../../support/services/services.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const job = defineContract<string>({ name: 'job', version: 1 })
const never = 600_000
const aMessage = () => ({
  id: uuidV7(),
  idIsNew: true,
  contractName: 'job',
  contractVersion: 1,
  body: Buffer.from('"x"'),
})

interface Instance extends Pick<BusOptions<MysqlTransaction>, 'worker'> {
  readonly ofStorage?: Partial<MysqlStorageOptions>
  readonly isTransactional?: boolean
  readonly handle?: (text: string) => unknown
  readonly more?: (storage: MysqlStorage) => NonNullable<BusOptions<MysqlTransaction>['handlers']>
}

const isolation = 'read committed'

await describeMysql('the shortcuts of the storage', (server) => {
  let database: TestDatabase
  let scope: AsyncDisposableStack
  const query = (sql: string) => queryMysql(database.url, sql)
  const count = async (from: string) => Number((await query(`select count(*) as n from ${from}`))[0]?.['n'])
  /** Rows in the line 10 have succeeded, and their consequences are stored. */
  const isFinished = async () => (await count('litebus_inbox_queue where line <> 10')) === 0

  beforeAll(async () => {
    database = await server.migratedDatabase()
  })
  afterAll(async () => database[Symbol.asyncDispose]())
  beforeEach(async () => {
    scope = new AsyncDisposableStack()
    await query(
      'delete from litebus_inbox_queue; delete from litebus_inbox_message; delete from litebus_subscription',
    )
  })
  afterEach(() => scope.disposeAsync())

  async function start({ ofStorage, isTransactional, handle, more, worker }: Instance = {}) {
    const taken: [Path, string | undefined][] = []
    const { wrap, connection } = tracePaths((path, json) => void taken.push([path, json]))
    const storage = wrap(
      mysqlStorage({ connection: connection(database.url), idlePollMs: never, isolation, ...ofStorage }),
    )
    const handled: string[] = []
    const run = async (text: string, { attempt }: { attempt: number }): Promise<void> => {
      await handle?.(text)
      handled.push(attempt === 1 ? text : `${text} at attempt ${String(attempt)}`)
    }
    const definition = { contract: job, handle: run }
    const handler =
      isTransactional === true
        ? handlersFor(storage).defineTransactionalHandler(definition)
        : defineHandler(definition)
    const handlers = [handler, ...(more?.(storage) ?? [])]
    const bus = scope.use(createBus({ storage, handlers, worker: { pollMs: never, ...worker }, logger }))
    await bus.start()
    const pathsOf = (text: string) =>
      taken.filter(([, json]) => json === JSON.stringify(text)).map(([path]) => path)
    /** A shortcut needs an idle processor, so this sends until one is taken. Returns the text of that message. */
    async function sendUntil(
      path: Path,
      send: (text: string) => Promise<unknown> = (text) => bus.send(job, text),
    ) {
      let text = ''
      await until(
        async () => {
          await send((text = `"ü'\\ ${randomUUID()}`))
          await until(isFinished)
          return pathsOf(text).includes(path)
        },
        { expectation: `a message to take the path ${path}` },
      )
      expect(handled.filter((one) => one.startsWith(text))).toEqual([text])
      return text
    }
    return { bus, storage, handled, taken, pathsOf, sendUntil }
  }
  const otherProcess = () => scope.use(mysqlStorage({ connection: database.url, isolation }))

  describe.each([
    ['a plain', false],
    ['a transactional', true],
  ])('with %s handler', (_, isTransactional) => {
    it('leases its own sends without a look, and claims none by default', async () => {
      const { bus, sendUntil, taken } = await start({ isTransactional })
      await sendUntil('hint')
      await sendUntil('hint', (text) =>
        bus.transaction((transaction) => bus.send(job, text, { transaction })),
      )
      await sendUntil('hint', (text) => bus.send(job, text, { idempotency: { key: text } }))
      await sendUntil('key at once', (text) => bus.send(job, text, { orderingKey: 'key' }))
      const paths = new Set(taken.map(([path]) => path))
      expect([paths.has('short send'), paths.has('watched'), paths.has('claim')]).toEqual([true, true, false])
    })

    it.each([false, true])('continues a key after each success (leaseOnWrite: %s)', async (leaseOnWrite) => {
      const gate = Promise.withResolvers<void>()
      const { bus, handled, pathsOf } = await start({
        ...{ isTransactional, ofStorage: { leaseOnWrite } },
        handle: (text) => text === 'first' && gate.promise,
      })
      await bus.send(job, 'first', { orderingKey: 'key' })
      await until(() => pathsOf('first').includes('watched'))
      // No lease call has seen this row when the first one ends.
      await otherProcess().inbox.append([{ ...aMessage(), orderingKey: 'key' }])
      gate.resolve()
      await until(() => handled.length === 2)
      const later = Array.from({ length: 20 }, (_, n) => String(n))
      for (const text of later) await bus.send(job, text, { orderingKey: 'key' })
      await until(isFinished)
      expect(handled).toEqual(['first', 'x', ...later])
    })

    it('uses the slot that a success frees in a group with a limit', async () => {
      const { bus, handled, taken } = await start({
        isTransactional,
        ofStorage: { leaseOnWrite: true },
        worker: { globalConcurrency: 1 },
      })
      await bus.transaction(async (transaction) => {
        for (const text of 'abc') await bus.send(job, text, { transaction })
      })
      await until(() => handled.length === 3)
      await bus.send(job, 'd')
      await until(isFinished)
      expect(new Set(taken.map(([path]) => path))).toEqual(new Set(['short send', 'look']))
    })
  })

  it('wakes a workflow when its child has completed in its transaction', async () => {
    const parent = defineJob<string>({ name: 'parent', version: 1 })
    const child = defineJob<string>({ name: 'child', version: 1 })
    const { bus, sendUntil } = await start({
      ofStorage: { leaseOnWrite: true },
      more: (storage) => [
        handlersFor(storage).defineTransactionalHandler({ contract: child, handle: () => undefined }),
        defineWorkflow({
          contract: parent,
          storage,
          handle: async (text, { runAll }) => {
            await runAll('all', child, [text], { timeoutMs: never })
          },
        }),
      ],
    })
    await sendUntil('claim')
    await bus.send(parent, 'one')
    await until(isFinished)
    expect(await count("litebus_inbox_queue where contract in ('parent', 'child') and state = 4")).toBe(2)
  })

  it.each([
    ['the row that has ended', 'min'],
    ['the next row of its key', 'max'],
  ])('signals work again if it could not continue a key, because of a lock on %s', async (_, which) => {
    const { inbox } = scope.use(mysqlStorage({ connection: database.url, idlePollMs: never, isolation }))
    const other = otherProcess()
    const request = { owner: 'w', limit: 1, leaseMs: 30_000, maxAttempts: 3 }
    const next = { ...aMessage(), orderingKey: 'key' }
    await other.inbox.append([{ ...aMessage(), orderingKey: 'key' }, next])
    for (const { lease } of (await other.inbox.lease(request)).envelopes)
      await other.inbox.completeInTransaction(lease, () => Promise.resolve())
    const [{ seq } = {}] = await query(`select ${which}(seq) as seq from litebus_inbox_queue`)
    await other.transaction(async (transaction) => {
      await transaction.query('select 1 from litebus_inbox_queue where seq = ? for update', [seq])
      expect((await inbox.lease(request)).envelopes).toEqual([])
    })
    const patience = AbortSignal.timeout(20_000)
    await inbox.waitForWork(patience, never)
    expect(patience.aborted).toBe(false)
    expect((await inbox.lease(request)).envelopes[0]?.message.id).toBe(next.id)
  })

  // An empty batch ends a drain.
  it('looks if a hint has named a row that is gone', async () => {
    const storage = scope.use(mysqlStorage({ connection: database.url, isolation }))
    const request = { owner: 'w', limit: 5, leaseMs: 30_000, maxAttempts: 3, freeSlots: 5 }
    const due = aMessage()
    const gone = { ...aMessage(), orderingKey: 'key' }
    await storage.inbox.lease(request)
    await otherProcess().inbox.append([due])
    await storage.transaction(async (transaction) => {
      await transaction.query('savepoint before_send')
      await storage.inbox.append([gone], { transaction })
      await transaction.query('rollback to savepoint before_send')
    })
    expect((await storage.inbox.lease(request)).envelopes.map(({ message }) => message.id)).toContain(due.id)
  })

  it.each([
    ['its own row would take the last slot', { freeSlots: 1, idlePollMs: never, busySeconds: 0 }],
    ['its worker has had no time to peek', { freeSlots: 5, idlePollMs: 10, busySeconds: 0.02 }],
  ])('prefers the urgent row of another process if %s', async (_, { freeSlots, idlePollMs, busySeconds }) => {
    const storage = scope.use(mysqlStorage({ connection: database.url, idlePollMs, isolation }))
    const request = { owner: 'w', limit: freeSlots, leaseMs: 30_000, maxAttempts: 3, freeSlots }
    const urgent = { ...aMessage(), priority: 'high' as const }
    await storage.inbox.lease(request)
    await otherProcess().inbox.append([urgent])
    await storage.transaction(async (transaction) => {
      await storage.inbox.append([{ ...aMessage(), priority: 'low' }], { transaction })
      await transaction.query('do sleep(?)', [busySeconds])
    })
    expect((await storage.inbox.lease(request)).envelopes[0]?.message.id).toBe(urgent.id)
  })

  it.each(['high', 'normal', 'low'] as const)(
    'starts a delayed job of priority %s without a peek',
    async (priority) => {
      const { bus, handled } = await start()
      await bus.send(job, 'much later', { afterMs: never })
      await bus.send(job, 'delayed', { priority, afterMs: 200 })
      await until(() => handled.length === 1)
      expect(handled).toEqual(['delayed'])
    },
  )

  describe('with leaseOnWrite', () => {
    const ofStorage = { leaseOnWrite: true }

    it('claims what a request, a handler and a send without a transaction commit', async () => {
      const forward = defineContract<string>({ name: 'forward', version: 1 })
      const { bus, sendUntil, handled } = await start({
        ofStorage,
        more: (storage) => [
          handlersFor(storage).defineTransactionalHandler({
            contract: forward,
            handle: async (text, { send }) => {
              await send(job, text)
            },
          }),
        ],
      })
      const claimed = [
        await sendUntil('claim'),
        await sendUntil('claim', (text) =>
          bus.transaction((transaction) => bus.send(job, text, { transaction })),
        ),
        await sendUntil('claim', (text) => bus.send(forward, text)),
      ]
      expect(handled).toEqual(expect.arrayContaining(claimed))
    })

    it('gives the handler the message that a lease call would read', async () => {
      const storage = scope.use(mysqlStorage({ connection: database.url, isolation, ...ofStorage }))
      const { inbox } = storage
      const message = {
        ...aMessage(),
        group: 'direct',
        tenantId: 'a',
        correlationId: 'c',
        headers: { a: 'b' },
      }
      const claimed = Promise.withResolvers<unknown>()
      const request = { owner: 'w', group: 'direct', limit: 5, leaseMs: 30_000, maxAttempts: 3, freeSlots: 5 }
      const lease = async (claim: object) => {
        claimed.resolve((await inbox.lease({ ...request, claim })).envelopes[0]?.message)
      }
      await inbox.append([{ ...message, id: uuidV7() }])
      const { envelopes } = await inbox.lease({ ...request, offer: { freeSlots: () => 5, lease } })
      await storage.transaction((transaction) => inbox.append([message], { transaction }))
      const [{ created_at: at } = {}] = await query(
        `select created_at from litebus_inbox_message where id = unhex('${message.id.replaceAll('-', '')}')`,
      )
      expect(await claimed.promise).toStrictEqual({
        ...envelopes[0]?.message,
        id: message.id,
        createdAt: new Date(Number(at) / 1000),
      })
    })

    it("starts a handler after the send has returned, and outside the sender's context", async () => {
      const context = new AsyncLocalStorage<string>()
      const [returned, seen] = [new Set<string>(), new Map<string, unknown>()]
      const { bus, sendUntil } = await start({
        ofStorage,
        handle: (text) => seen.set(text, [returned.has(text), context.getStore()]),
      })
      const text = await sendUntil('claim', (one) =>
        context.run('sender', () => bus.transaction(() => bus.send(job, one))).then(() => returned.add(one)),
      )
      expect(seen.get(text)).toEqual([true, undefined])
    })

    it('claims no row with a key, a delay or a priority, and none before a lease call has found work', async () => {
      const { bus, sendUntil, pathsOf } = await start({ ofStorage })
      await bus.send(job, 'of a script')
      await sendUntil('claim')
      for (const options of [{ orderingKey: 'key' }, { afterMs: 1 }, { priority: 'low' as const }]) {
        await bus.send(job, 'special', options)
        await until(isFinished)
      }
      expect([...pathsOf('of a script'), ...pathsOf('special')]).not.toContain('claim')
    })

    it('claims no row that a later call or a procedure may have changed', async () => {
      await query('create procedure if not exists harmless() do 1')
      const { bus, sendUntil, pathsOf } = await start({ ofStorage })
      for (const after of [
        (transaction: MysqlTransaction) => bus.cancel(job, { key: 'no such timer', transaction }),
        (transaction: MysqlTransaction) => transaction.query('call harmless()'),
      ]) {
        await sendUntil('claim')
        await bus.transaction((transaction) =>
          bus.send(job, 'followed', { transaction }).then<unknown>(() => after(transaction)),
        )
        await until(isFinished)
      }
      expect(pathsOf('followed').filter((path) => path !== 'watched')).toHaveLength(2)
      expect(pathsOf('followed')).not.toContain('claim')
    })

    it('releases the row without an attempt if the answer to a commit of the store is lost', async () => {
      const proxy = scope.use(await startTcpProxy({ port: Number(new URL(database.url).port) }))
      const { bus, handled, sendUntil } = await start({
        ofStorage: { ...ofStorage, connection: proxy.through(database.url) },
      })
      await sendUntil('claim')
      // Only a claim leaves the COMMIT of a send without a statement before it.
      const lost = proxy.loseAnswerTo(/^.{5,7}COMMIT$/su)
      let text = ''
      await until(() =>
        bus.send(job, (text = randomUUID())).then(
          () => false,
          () => true,
        ),
      )
      await lost
      await until(isFinished)
      expect(handled.filter((one) => one.startsWith(text))).toEqual([text])
    })

    it('commits and delivers if the login of the application may not update the queue', async () => {
      const account = scope.use(await createAccount(database.url))
      await account.grant('SELECT, INSERT')
      const pool = scope.adopt(createPool(account.url), (one) => one.end())
      const { storage, handled, sendUntil } = await start({ ofStorage })
      const { inbox } = mysql2Storage(storage, pool)
      await sendUntil('claim')
      const transaction = await pool.getConnection()
      await transaction.beginTransaction()
      await inbox.append([aMessage()], { transaction })
      await transaction.commit()
      transaction.release()
      await until(isFinished)
      expect(handled.at(-1)).toBe('x')
    })
  })

  it('answers a send whose new id is taken after all as a duplicate', async () => {
    const storage = otherProcess()
    const message = aMessage()
    const send = (body: Buffer) =>
      storage.transaction((transaction) => storage.inbox.append([{ ...message, body }], { transaction }))
    expect([await send(message.body), await send(message.body)]).toMatchObject([
      [{ status: 'inserted' }],
      [{ status: 'existing' }],
    ])
    await expect(send(Buffer.from('"y"'))).rejects.toMatchObject({ code: 'IDEMPOTENCY_CONFLICT' })
    expect(await count('litebus_inbox_queue')).toBe(1)
  })

  it('finds a row that commits late with its next lease call, although the network is slow', async () => {
    const { inbox } = scope.use(mysqlStorage({ connection: await withLatency(database.url, 9), isolation }))
    const request = { owner: 'w', limit: 5, leaseMs: 30_000, maxAttempts: 3 }
    const other = otherProcess()
    // The store judges its scans by the last eight.
    for (let call = 0; call < 10; call += 1) await inbox.lease(request)
    for (let round = 0; round < 3; round += 1) {
      await other.transaction(async (transaction) => {
        await transaction.query('set timestamp = unix_timestamp() - 3')
        await other.inbox.append([aMessage()], { transaction })
        await transaction.query('set timestamp = default')
      })
      expect((await inbox.lease(request)).envelopes).toHaveLength(1)
    }
  })

  it('looks for the commits of other processes as often as idlePollMs says', async () => {
    const seldom = await start()
    await seldom.sendUntil('hint')
    await otherProcess().inbox.append([aMessage()])
    // By default, the first instance would have peeked several times before this one does.
    const often = await start({ ofStorage: { idlePollMs: 500 }, worker: { tenants: ['a'] } })
    await otherProcess().inbox.append([{ ...aMessage(), tenantId: 'a' }])
    await until(() => often.handled.length === 1)
    expect(seldom.handled).not.toContain('x')
  })

  /** The address of a proxy that delays each request. */
  async function withLatency(url: string, ms: number): Promise<string> {
    const proxy = createServer((client) => {
      const upstream = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => client.destroy())
      client.on('data', (bytes) => setTimeout(() => upstream.write(bytes), ms)).on('error', () => undefined)
      client.on('close', () => upstream.destroy())
      upstream.pipe(client)
    }).listen(0, '127.0.0.1')
    await once(proxy, 'listening')
    scope.defer(() => void proxy.close())
    return Object.assign(new URL(url), { port: (proxy.address() as AddressInfo).port }).href
  }
})
