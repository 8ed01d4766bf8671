import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { amqpTransport } from '@litebus/transport-amqp'
import { createPool } from 'mysql2/promise'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { startMysqlCluster, type MysqlCluster } from '../../../support/services/mysql/start-mysql-cluster.ts'

const work = defineContract<string>({ name: 'work', version: 1 })
const approval = defineContract<string>({ name: 'approval', version: 1 })
const order = defineJob<string>({ name: 'order', version: 1 })
const eventOf = (stream: string) => defineContract<string>({ name: stream, version: 1, stream })
const [received, relayed] = [eventOf('received'), eventOf('relayed')]
const once = (key: string) => ({ idempotency: { key } })
const patiently = { expectation: 'progress', timeoutMs: 120_000, intervalMs: 200 }

/** Repeats calls until they succeed. `failures` has, for each call that is not confirmed yet, the errors that it has met. */
function createRepeater() {
  const failures = new Map<string, string[]>()
  const stop = new AbortController()
  return {
    failures,
    repeat: async (name: string, call: (name: string) => Promise<unknown>) => {
      const errors: string[] = []
      failures.set(name, errors)
      const fail = (error: unknown) => void errors.push(String(error))
      while (!stop.signal.aborted && !(await call(name).then(() => true, fail))) await delay(1000)
      failures.delete(name)
    },
    [Symbol.dispose]() {
      stop.abort()
    },
  }
}

await describeWithServices(
  'a source with a semi-synchronous replica',
  ['startMysqlNode', 'rabbitmq'],
  ({ startMysqlNode, rabbitmq }) => {
    describe.each(['MySQL', 'MariaDB'] as const)('on %s', (flavour) => {
      // The tests share the servers, since a start is slow. The last test ends the source.
      const servers = new AsyncDisposableStack()
      let cluster: MysqlCluster
      beforeAll(async () => {
        cluster = servers.use(await startMysqlCluster(startMysqlNode, flavour))
        await using storage = mysqlStorage({
          connection: cluster.url,
          tablePrefix: 'litebus_shop_',
          isolation: 'read committed',
        })
        await storage.schema.migrate()
      }, 240_000)
      afterAll(() => servers.disposeAsync())

      it('lets each repeated call wait for the replica, although the call changes nothing', async () => {
        await using scope = new AsyncDisposableStack()
        const pool = scope.adopt(createPool(cluster.url), (one) => one.end())
        const storage = scope.use(
          mysql2Storage(
            mysqlStorage({ connection: cluster.url, tablePrefix: 'other_', isolation: 'read committed' }),
            pool,
          ),
        )
        await storage.schema.migrate()
        // It is not started, so nothing else commits.
        const bus = createBus({ storage, sends: [work, order], logger })
        const writes: Record<string, () => Promise<unknown>> = {
          send: () => bus.send(order, 'a', once('a')),
          signal: () => sendSignal(bus, approval, 'a', { job: order, idempotencyKey: 'a', key: 'a' }),
          timer: () => bus.schedule(work, 'a', { key: 'a', at: new Date('2100-01-01') }),
          'unique timer': () =>
            bus.schedule(work, 'b', { key: 'b', at: new Date('2100-01-01'), unique: true }),
          'cancel of a timer': () => bus.cancel(work, { key: 'gone' }),
        }
        const calls = {
          ...writes,
          ...Object.fromEntries(
            Object.entries(writes).map(([name, call]) => [
              `${name} in a transaction`,
              () => bus.transaction(call),
            ]),
          ),
          async 'completed key'() {
            const { state, generation } = await storage.dedup.claim('key', 600_000)
            if (state === 'claimed') await storage.dedup.complete('key', generation)
          },
        }
        const unwaited: string[] = []
        for (const [name, call] of Object.entries(calls)) {
          await call()
          const before = await cluster.status('yes_tx')
          await call()
          if ((await cluster.status('yes_tx')) === before) unwaited.push(name)
        }
        expect(unwaited).toEqual([])
      })

      it('lets doctor report the commits that wait for the replica, for as long as they do', async () => {
        await using storage = mysqlStorage({
          connection: cluster.url,
          tablePrefix: 'other_',
          isolation: 'read committed',
        })
        await storage.schema.migrate()
        const operations = createOperations({ storage, credentials: { application: ['another'] } })
        const findings = async () =>
          (await operations.doctor()).filter(({ problem }) => problem.includes('semi-synchronous'))
        cluster.cutOff()
        const sending = createBus({ storage, sends: [work], logger })
          .send(work, 'stalled')
          .catch(String)
        await eventually(
          async () => {
            expect(await findings()).toMatchObject([{ severity: 'error' }])
          },
          { expectation: 'the finding' },
        ).finally(() => {
          cluster.reconnect()
        })
        await sending
        await until(async () => (await cluster.status('wait_sessions')) === 0)
        expect(await findings()).toEqual([])
      })

      it('confirms no duplicate that a restart has made visible, until the replica has it', async () => {
        await using storage = mysqlStorage({
          connection: cluster.url,
          tablePrefix: 'other_',
          isolation: 'read committed',
        })
        await storage.schema.migrate()
        const bus = createBus({ storage, sends: [work], logger })
        const send = () => bus.send(work, 'restart', once('restart'))
        const isWaiting = async () => (await cluster.status('wait_sessions')) > 0
        const stored = `SELECT 1 FROM other_inbox_message WHERE body = '"restart"'`
        cluster.cutOff()
        const first = send().catch(String)
        await until(isWaiting)
        // The recovery commits what is in the binary log.
        await cluster.source.kill()
        await cluster.source.start()
        expect(await first).toContain('StoreUnavailableError')
        expect(await cluster.onSource(stored)).toHaveLength(1)
        expect(await cluster.onReplica(stored)).toHaveLength(0)

        using repeater = createRepeater()
        const repeating = repeater.repeat('send', send)
        await until(async () => repeater.failures.size === 0 || (await isWaiting()))
        const isConfirmed = repeater.failures.size === 0
        cluster.reconnect()
        await repeating
        expect(isConfirmed).toBe(false)
        await until(async () => (await cluster.onReplica(stored)).length === 1)
      })

      it('loses nothing that was confirmed, if it is cut off, restarted and then replaced', async () => {
        await using scope = new AsyncDisposableStack()
        const broker = scope.use(await rabbitmq.createVhost()).url
        const effects: string[] = []
        const record = (contract: typeof work) =>
          defineHandler({ contract, handle: (name) => void effects.push(name) })
        const workflow = defineWorkflow({
          contract: order,
          async handle(name, context) {
            await context.receive('approval', approval, { timeoutMs: 600_000 })
            effects.push(name)
          },
        })
        const storage = () => mysqlStorage({ connection: cluster.url, isolation: 'read committed' })
        const transport = () => amqpTransport({ url: broker, logger })
        const shop = scope.use(
          createBus({
            ...{ service: 'shop', storage: storage(), transport: transport(), logger },
            handlers: [record(work), record(received), workflow],
            publishes: [relayed],
          }),
        )
        // It keeps its rows in memory, so it outlives the source.
        const partner = scope.use(
          createBus({
            ...{ service: 'partner', storage: memoryStorage(), transport: transport(), logger },
            handlers: [record(relayed)],
            publishes: [received],
          }),
        )
        // It has no worker, whose commits would use up its connections.
        const script = scope.use(createBus({ service: 'shop', storage: storage(), sends: [work], logger }))
        for (const bus of [shop, partner]) await bus.start()
        await script.prepare()
        const calls: Record<string, (name: string) => Promise<unknown>> = {
          script: (name) => script.send(work, name, once(name)),
          send: (name) => shop.send(work, name, once(name)),
          transaction: (name) => shop.transaction(() => shop.send(work, name, once(name))),
          timer: (name) => shop.schedule(work, name, { key: name, afterMs: 0 }),
          signal: (name) => sendSignal(shop, approval, name, { job: order, idempotencyKey: name, key: name }),
          relay: (name) => shop.publish(relayed, name, once(name)),
          ingress: (name) => partner.publish(received, name),
        }
        const { failures, repeat } = scope.use(createRepeater())
        const namesOf = (phase: string) => Object.keys(calls).map((kind) => `${kind} ${phase}`)
        const repeatAll = (phase: string) =>
          Promise.all(Object.entries(calls).map(([kind, call]) => repeat(`${kind} ${phase}`, call)))
        const untilHandled = (phase: string) =>
          eventually(() => {
            expect(namesOf(phase).filter((name) => !effects.includes(name))).toEqual([])
          }, patiently)
        const storedOn = async (query: MysqlCluster['onSource']) =>
          (
            await query(
              `SELECT body FROM litebus_shop_inbox_message UNION ALL SELECT body FROM litebus_shop_outbox_message`,
            )
          )
            .map(({ body }) => String(body))
            .filter((body) => body.includes('during') && !body.includes('signal'))
        const commits = () =>
          cluster.onSource(
            "SELECT time AS time FROM information_schema.processlist WHERE user = 'app' AND info LIKE '%COMMIT%'",
          )
        const untilWaitingFor = (seconds: number) =>
          until(async () => (await commits()).some(({ time }) => Number(time) >= seconds), patiently)

        for (const name of ['signal before', 'signal during']) await shop.send(order, name, once(name))
        await repeatAll('before')
        await untilHandled('before')

        cluster.cutOff()
        const repeating = repeatAll('during')
        // In this time, every kind of statement times out at least twice.
        await untilWaitingFor(25)
        // The end of a session that waits for the replica would make its rows visible on MariaDB.
        expect(await storedOn(cluster.onSource)).toEqual([])
        // The five connections of the store, one heartbeat, and the two calls that have a connection of their own.
        expect((await commits()).length).toBeLessThanOrEqual(5 + 1 + 2)
        expect(failures.get('script during')).toEqual([
          expect.stringContaining('it is unknown whether the transaction has committed'),
          ...(failures.get('script during') ?? [])
            .slice(1)
            .map(() => expect.stringContaining('DuplicateInFlight')),
        ])

        await cluster.source.kill()
        await cluster.source.start()
        await untilWaitingFor(12)
        await cluster.source.kill()
        await cluster.promote()

        expect(await storedOn(cluster.onReplica)).toEqual([])
        expect(effects.filter((name) => name.includes('during'))).toEqual([])
        // The partner has confirmed its own send, which the broker has to deliver again.
        expect([...failures.keys()]).toEqual(namesOf('during').filter((name) => !name.startsWith('ingress')))

        cluster.moveAddress()
        await repeating
        await untilHandled('during')
      }, 400_000)
    })
  },
)
