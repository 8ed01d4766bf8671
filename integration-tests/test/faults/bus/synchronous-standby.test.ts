import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { amqpTransport } from '@litebus/transport-amqp'
import { postgresTransport } from '@litebus/transport-postgres'
import { drizzle } from 'drizzle-orm/postgres-js'
import pg from 'pg'
import postgres from 'postgres'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { startPostgresCluster } from '../../../support/services/postgres/start-postgres-cluster.ts'

const work = defineContract<string>({ name: 'work', version: 1 })
const approval = defineContract<string>({ name: 'approval', version: 1 })
const order = defineJob<string>({ name: 'order', version: 1 })
const eventOf = (stream: string) => defineContract<string>({ name: stream, version: 1, stream })
const [received, relayed, queued] = [eventOf('received'), eventOf('relayed'), eventOf('queued')]
const timeoutMs = 1500
const patiently = { expectation: 'progress', timeoutMs: 90_000, intervalMs: 100 }

await describeWithServices(
  'a failover to a synchronous standby that was cut off',
  ['startPostgresNode', 'rabbitmq'],
  ({ startPostgresNode, rabbitmq }) => {
    it.each([
      ['keeps running', false],
      ['is restarted meanwhile', true],
    ])(
      'loses nothing that was confirmed, if the primary %s',
      async (_, isRestarted) => {
        await using scope = new AsyncDisposableStack()
        const cluster = scope.use(await startPostgresCluster(startPostgresNode))
        const broker = scope.use(await rabbitmq.createVhost()).url
        const effects: string[] = []
        const record = (contract: typeof work) =>
          defineHandler({ contract, handle: (name) => void effects.push(name) })
        const storage = (options: object = {}) =>
          postgresStorage({
            connection: cluster.url,
            statementTimeoutMs: timeoutMs,
            connectTimeoutMs: timeoutMs,
            ownerTimeoutMs: 2 * timeoutMs,
            logger,
            ...options,
          })
        const start = async (service: string, options: object) => {
          const leaseMs = 3 * timeoutMs
          const given = {
            service,
            logger,
            storage: storage(),
            worker: { leaseMs },
            relay: { leaseMs },
            ...options,
          }
          const bus = createBus(given)
          scope.defer(async () => {
            await bus.stop().catch(() => undefined)
          })
          await bus.start()
          return bus
        }
        const amqp = () => amqpTransport({ url: broker, logger })
        const queues = () => postgresTransport({ connection: cluster.url, timeoutMs, logger })
        const workflow = defineWorkflow({
          contract: order,
          async handle(name, context) {
            await context.receive('approval', approval, { timeoutMs: 600_000 })
            effects.push(name)
          },
        })
        const shop = await start('shop', {
          storage: storage({ connection: { connectionString: cluster.url, max: 30 } }),
          transport: amqp(),
          handlers: [record(work), record(received), workflow],
          publishes: [relayed],
        })
        // Its one connection is soon waiting for the standby, and it has no listening connection.
        const script = await start('shop', {
          storage: storage({ connection: { connectionString: cluster.url, max: 1 }, listen: false }),
          sends: [work],
        })
        // These services keep their rows in memory, so they outlive the primary.
        const inMemory = (service: string, options: object) =>
          start(service, { storage: memoryStorage(), ...options })
        const partner = await inMemory('partner', {
          transport: amqp(),
          publishes: [received],
          handlers: [record(relayed)],
        })
        const sender = await inMemory('sender', { transport: queues(), publishes: [queued] })
        await inMemory('reader', { transport: queues(), handlers: [record(queued)] })
        const keys = scope.use(storage({ schema: 'litebus_shop' })).dedup

        const inOwnTransaction = async (name: string) => {
          const client = new pg.Client({ connectionString: cluster.url, query_timeout: timeoutMs })
          await client.on('error', () => undefined).connect()
          try {
            await client.query('begin')
            await shop.send(work, name, { idempotency: { key: name }, transaction: client })
            await client.query('commit')
          } finally {
            await client.end()
          }
        }
        const calls: Record<string, (name: string) => Promise<unknown>> = {
          send: (name) => shop.send(work, name, { idempotency: { key: name } }),
          'send on a full pool': (name) => script.send(work, name, { idempotency: { key: name } }),
          'bus.transaction': (name) =>
            shop.transaction(() => shop.send(work, name, { idempotency: { key: name } })),
          'own transaction': inOwnTransaction,
          timer: (name) => shop.schedule(work, name, { key: name, afterMs: 0 }),
          signal: (name) => sendSignal(shop, approval, name, { job: order, idempotencyKey: name, key: name }),
          relay: (name) => shop.publish(relayed, name, { idempotency: { key: name } }),
          ingress: (name) => partner.publish(received, name),
          transport: (name) => sender.publish(queued, name),
        }
        const namesOf = (phase: string) => Object.keys(calls).map((kind) => `${kind} ${phase}`)
        for (const name of ['signal before', 'signal during'])
          await shop.send(order, name, { idempotency: { key: name } })
        const { generation } = await keys.claim('key', 600_000)

        /** For each call that has not been confirmed yet, the number of its failures. */
        const failures = new Map<string, number>()
        let isOver = false
        scope.defer(() => void (isOver = true))
        const repeat = async (name: string, call: () => Promise<unknown>) => {
          for (let count = 0; !isOver; count += 1) {
            failures.set(name, count)
            if (
              await call().then(
                () => true,
                () => false,
              )
            )
              break
            await delay(timeoutMs / 2)
          }
          failures.delete(name)
        }
        const repeatAll = (phase: string) =>
          Object.entries(calls).map(([kind, call]) =>
            repeat(`${kind} ${phase}`, () => call(`${kind} ${phase}`)),
          )
        const untilEachFails = (times: number) => {
          const earlier = new Map(failures)
          return until(
            () => [...failures].every(([name, count]) => count >= Number(earlier.get(name)) + times),
            patiently,
          )
        }
        const untilHandled = (phase: string) =>
          eventually(() => {
            expect(effects).toEqual(expect.arrayContaining(namesOf(phase)))
          }, patiently)

        await cluster.requireStandby()
        await Promise.all(repeatAll('before'))
        await untilHandled('before')

        cluster.cutOff()
        // A consumer without an inbox acks a delivery if its key is completed.
        void keys.complete('key', generation).catch(() => undefined)
        const repeating = repeatAll('during')
        void repeat('completed key', async () => {
          expect(await keys.claim('key', 600_000)).toMatchObject({ state: 'completed' })
        })
        await untilEachFails(8)
        const stored = `select convert_from(body, 'utf8') from litebus_shop.inbox_message
          union all select convert_from(body, 'utf8') from litebus_shop.outbox_message`
        const isNew = (name: string) => name.includes('during') && !name.includes('signal')
        expect((await cluster.onPrimary(stored)).filter(isNew)).toEqual([])
        if (isRestarted) {
          await cluster.primary.kill()
          await cluster.primary.start()
          // The restart ends the waits for the standby, and so shows their rows.
          await until(async () => (await cluster.onPrimary(stored)).some(isNew), patiently)
          await untilEachFails(8)
        }
        await cluster.promote()

        expect((await cluster.onStandby(stored)).filter(isNew)).toEqual([])
        expect(effects.filter((name) => name.includes('during'))).toEqual([])
        // The two services that are in memory have confirmed their own sends, and have to deliver them later.
        const unconfirmed = namesOf('during').filter((name) => !/^(?:ingress|transport)/u.test(name))
        expect([...failures.keys()]).toEqual([...unconfirmed, 'completed key'])

        cluster.failOver()
        await Promise.all(repeating)
        await untilHandled('during')
      },
      300_000,
    )

    it('lets each repeated call wait for the standby, although it writes nothing', async () => {
      await using scope = new AsyncDisposableStack()
      // A commit with this setting does not wait, so its rows are visible although no standby has them.
      const settings = { synchronous_standby_names: 'absent', synchronous_commit: 'local' }
      const { url } = scope.use(await startPostgresNode({ settings }))
      const admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
      admin.on('error', () => undefined)
      await scope.use(postgresStorage({ connection: url })).schema.migrate()
      const callsOn = (connection: string) => {
        const storage = scope.use(
          postgresStorage({ connection, statementTimeoutMs: 600_000, listen: false, logger }),
        )
        const db = drizzle(
          scope.adopt(postgres(connection, { onnotice: () => undefined }), (sql) => sql.end()),
        )
        const bus = createBus({ storage: drizzleStorage(storage), sends: [work, order], logger })
        const once = { idempotency: { key: 'once' } }
        return {
          send: () => bus.send(order, 'a', once),
          'send in a transaction': () =>
            db.transaction((transaction) => bus.send(order, 'a', { ...once, transaction })),
          signal: () => sendSignal(bus, approval, 'a', { job: order, idempotencyKey: 'once', key: 'once' }),
          'cancel of a timer': () => bus.cancel(work, { key: 'gone' }),
          async 'completed key'() {
            const { state, generation } = await storage.dedup.claim('key', 600_000)
            if (state === 'claimed') await storage.dedup.complete('key', generation)
          },
        }
      }
      for (const call of Object.values(callsOn(url))) await call()

      const release = "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'"
      for (const [name, call] of Object.entries(callsOn(`${url}?options=-c%20synchronous_commit%3Don`))) {
        let [hasWaited, hasReturned] = [false, false]
        const repeated = call().finally(() => (hasReturned = true))
        await until(async () => {
          hasWaited = (await admin.query(release)).rows.length > 0 || hasWaited
          return hasReturned
        }, patiently)
        await repeated
        expect({ name, hasWaited }).toEqual({ name, hasWaited: true })
      }
    }, 120_000)
  },
)
