import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineJob,
  failureOf,
  reject,
  silentLogger as logger,
  type MessageContract,
  type MessageSender,
} from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import pg from 'pg'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, postgres, rabbitmq, until } from '../../../support/services/index.ts'

interface Fact {
  readonly key: string
  readonly value: number
}

/** A server that was provided for the tests may have warnings of its own. */
const healthy = () => ({ out: expect.not.stringMatching(/^$|error|\((?:queues|workers)\)/u) })
const patience = { timeoutMs: 60_000 }

/** A handler that writes to a business table. */
const writing = (contract: MessageContract<Fact>, sql: string) =>
  defineHandler({
    contract,
    transactional: true,
    async handle({ key, value }, { transaction }) {
      await (transaction as pg.ClientBase).query(sql, [key, value])
    },
  })

async function arrange() {
  const scope = new AsyncDisposableStack()
  const { url, prefix: given } = scope.use(await (await rabbitmq()).createVhost())
  const prefix = given.replaceAll(/[^a-z\d]/gu, '')
  const openDatabase = async ({ isEmpty = false } = {}) => {
    const database = scope.use(await (await postgres()).createDatabase())
    const client = scope.adopt(new pg.Client(database.url), (opened) => opened.end())
    await client.connect()
    if (!isEmpty)
      await client.query(
        'create table charge (key text, value float8); create table address (key text primary key, value int)',
      )
    const rows = async (sql: string) => (await client.query<Fact>(sql)).rows
    return {
      url: database.url,
      rows,
      charges: async () => (await rows('table charge')).map(({ key }) => key).sort(),
      addresses: async () => new Map((await rows('table address')).map(({ key, value }) => [key, value])),
    }
  }
  const main = await openDatabase()
  const stream = `${prefix}customers`
  const moved = defineContract<Fact>({ name: 'address.changed', version: 1, stream })
  const charge = defineContract<Fact>({ name: 'charge', version: 1, receiver: `${prefix}billing` })
  return {
    ...{ scope, url, prefix, stream, main, openDatabase, moved, charge },
    onCharge: writing(charge, 'insert into charge values ($1, $2)'),
    onMoved: writing(moved, 'insert into address values ($1, $2) on conflict (key) do update set value = $2'),
    async start(this: void, name: string, options: Partial<BusOptions<unknown>>, connection = main.url) {
      const storage = postgresStorage({ connection, logger })
      const bus = scope.use(
        createBus<unknown>({
          service: prefix + name,
          storage,
          transport: amqpTransport({ url, logger }),
          logger,
          ...options,
        }),
      )
      await bus.start()
      return bus
    },
    run: (line = '', env: Record<string, string> = {}, cwd = tmpdir()) =>
      runLine(line.replaceAll(/--(?:service|to) /gu, `$&${prefix}`), {
        env: { LITEBUS_DATABASE_URL: main.url, USER: 'on-call', ...env },
        cwd,
      }),
    /** Orders and changes of address, until it is stopped. Each customer moves four times, so later traffic repairs nothing. */
    traffic(bus: MessageSender<unknown>, order: (fact: Fact) => Promise<unknown>) {
      const addresses = new Map<string, number>()
      const orders: string[] = []
      const stopping = new AbortController()
      const move = async (key: string, value: number) => {
        await bus.publish(moved, { key, value }, { orderingKey: key })
        addresses.set(key, value)
      }
      const running = (async () => {
        for (let value = 0; !stopping.signal.aborted; value += 1) {
          await move(`customer ${String(value >> 2)}`, value)
          await order({ key: String(value), value })
          orders.push(String(value))
          await sleep(150)
        }
      })()
      const stop = () => {
        stopping.abort()
        return running
      }
      scope.defer(stop)
      const more = (count: number, from = orders.length) => until(() => orders.length >= from + count)
      return { addresses, orders, move, more, stop }
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}

await describeWithServices(
  'the runbook for a restore',
  ['postgres', 'rabbitmq', 'pgDumpPath'],
  ({ pgDumpPath }) => {
    test('charges once for each cause, and leaves the newest addresses', async () => {
      await using world = await arrange()
      const { start, main, charge, moved, stream } = world
      const [lost, restored] = [await world.openDatabase(), await world.openDatabase({ isEmpty: true })]
      const { path } = world.scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-restore-')))
      const env = { PATH: pgDumpPath, ORDERS_DATABASE_URL: lost.url, RESTORED_DATABASE_URL: restored.url }
      const [dump, ...procedure] = commandsOf('docs/operations/restore.md')
      const doctor = procedure.pop()

      const placed = defineContract<Fact>({ name: 'placed', version: 1, stream })
      const reserve = defineJob<string>({ name: 'reserve', version: 1 })
      const doomed = defineJob<string>({ name: 'doomed', version: 1 })
      const bill = async ({ send }: Pick<MessageSender<unknown>, 'send'>, key: string) => {
        await send(charge, { key, value: Math.random() }, { sendKey: 'charge' })
        return {}
      }
      const checkout = defineSaga({
        state: defineContract<object>({ name: 'checkout', version: 1 }),
        timeouts: { grace: (_, saga) => bill(saga, `${saga.key} timeout`) },
        steps: (steps) => [
          steps.start(placed, {
            key: ({ key }) => key,
            async handle({ key }, saga) {
              for (const job of [reserve, doomed]) await saga.send(job, key)
              saga.setTimeout('grace', { afterMs: 100 })
              return bill(saga, `${key} start`)
            },
          }),
          steps.onJob(reserve, { handle: (_, __, saga) => bill(saga, `${saga.key} job`) }),
        ],
      })
      const handlers = [
        world.onMoved,
        defineHandler({ contract: reserve, handle: () => undefined }),
        defineHandler({ contract: doomed, handle: () => reject({ code: 'NO' }) }),
        defineHandler({
          contract: failureOf(doomed),
          handle: async ({ message }, context) => {
            await bill(context, `${message} failure`)
          },
        }),
      ]
      const startOrders = (url: string) =>
        start('orders', { sagas: [checkout], sends: [charge], handlers }, url)
      const billing = await start('billing', { handlers: [world.onCharge] })
      // The backup has a leased message, whose key waits in the restored service until that lease ends.
      await lost.rows('begin; lock address in exclusive mode')
      const first = await startOrders(lost.url)
      const shop = await start('shop', { publishes: [placed, moved] })
      const traffic = world.traffic(shop, (fact) => shop.publish(placed, fact))
      const due = () =>
        traffic.orders.flatMap((key) =>
          ['start', 'job', 'timeout', 'failure'].map((cause) => `${key} ${cause}`),
        )

      await traffic.more(3)
      await until(
        async () =>
          (await lost.rows("select from pg_locks where relation = 'address'::regclass and not granted"))
            .length > 0,
        patience,
      )
      await world.run(dump, env, path)
      await lost.rows('commit')
      await traffic.move('ada', 1)
      await traffic.more(4)
      const forgotten = due()
      await until(
        async () =>
          (await main.charges()).filter((key) => forgotten.includes(key)).length === forgotten.length,
        patience,
      )
      await first.stop()
      await traffic.move('ada', 2)
      await until(async () => (await shop.drain()).unpublished === 0)
      for (const line of procedure) expect(await world.run(line, env, path)).toMatchObject({ code: 0 })
      const orders = await startOrders(restored.url)
      await traffic.more(3)
      await traffic.stop()

      const sent = `select from litebus_${world.prefix}orders.outbox_done`
      await until(async () => (await restored.rows(sent)).length === due().length, patience)
      await eventually(
        async () => {
          expect(await restored.addresses()).toEqual(traffic.addresses)
        },
        { expectation: 'the newest addresses', timeoutMs: 120_000 },
      )
      for (const bus of [shop, orders, billing]) await bus.drain()
      expect(await main.charges()).toEqual(due().sort())
      expect(await restored.addresses()).toEqual(traffic.addresses)
      expect(await billing.storage.inbox.statusCounts()).toMatchObject({ parked: 0 })
      expect(await world.run(doctor, env)).toMatchObject(healthy())
    }, 180_000)

    test('keeps the order of every message if the queue is emptied before the replay', async () => {
      await using world = await arrange()
      const { start, charge } = world
      const [lost, restored] = [await world.openDatabase(), await world.openDatabase({ isEmpty: true })]
      const { path } = world.scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-restore-')))
      const env = { PATH: pgDumpPath, ORDERS_DATABASE_URL: lost.url, RESTORED_DATABASE_URL: restored.url }
      const [dump, restore, , replay] = commandsOf('docs/operations/restore.md')
      const entry = { ...charge, receiver: `${world.prefix}orders` }
      const handlers = [{ ...world.onCharge, contract: entry }]
      await lost.rows('alter table charge add position serial')
      const first = await start('orders', { handlers }, lost.url)
      const shop = await start('shop', { sends: [entry] })
      const send = async (...values: number[]) => {
        for (const value of values) await shop.send(entry, { key: 'ada', value }, { orderingKey: 'ada' })
        await until(async () => (await shop.drain()).unpublished === 0, patience)
      }

      await send(1, 2)
      await world.run(dump, env, path)
      await send(3, 4)
      await until(async () => (await lost.charges()).length === 4, patience)
      await first.stop()
      await send(5, 6)
      await world.run(restore, env, path)
      const connection = world.scope.adopt(await connect(world.url), (opened) => opened.close())
      await (await connection.createChannel()).purgeQueue(`${world.prefix}orders.commands`)
      expect(await world.run(replay?.replace(/--newest-only \S+/u, ''))).toMatchObject({ code: 0 })
      await send(7)
      await start('orders', { handlers }, restored.url)

      await until(async () => (await restored.charges()).length >= 7, patience)
      const entries = await restored.rows('select value from charge order by position')
      expect(entries.map(({ value }) => value)).toEqual([1, 2, 3, 4, 5, 6, 7])
    }, 180_000)
  },
)

await describeWithServices('the runbook for a lost broker', ['postgres', 'rabbitmq'], () => {
  test('restores commands and events, and ends the alarms', async () => {
    await using world = await arrange()
    const { start, run, main, charge, moved } = world
    const [ofOrders, ofBilling, ...repairs] = commandsOf('docs/operations/broker-loss.md')
    const startBilling = () => start('billing', { handlers: [world.onCharge, world.onMoved] })
    const first = await startBilling()
    const orders = await start('orders', { publishes: [moved], sends: [charge] })
    const traffic = world.traffic(orders, (fact) => orders.send(charge, fact))
    await traffic.more(3)
    await first.stop()
    await traffic.move('ada', 1)
    await traffic.more(8)
    await orders.drain()

    const connection = world.scope.adopt(await connect(world.url), (opened) => opened.close())
    const channel = await connection.createChannel()
    for (const { kind, name } of first.topology().toReversed()) {
      if (kind === 'queue') await channel.deleteQueue(name)
      if (kind === 'exchange') await channel.deleteExchange(name)
    }
    const billing = await startBilling()
    await traffic.move('ada', 2)
    await eventually(
      async () => {
        // Skips the minute for which events are held.
        await main.rows(`update litebus_${world.prefix}orders.stream_note set noted_at = noted_at - interval '1 minute' where fact = 'lost' and noted_at > now() - interval '1 minute';
          update litebus_${world.prefix}orders.outbox_queue set due_at = now() where due_at > now() + interval '5 seconds'`)
        expect((await main.addresses()).get('ada')).toBe(2)
        const reports = (await run(ofOrders)).out + (await run(ofBilling)).out
        for (const text of ['has lost the stream', 'billing.commands was missing', 'customers was missing'])
          expect(reports).toContain(text)
      },
      { expectation: 'the reports, and a live event ahead of the replay', ...patience },
    )
    const printed = (await run(ofOrders)).out.match(/litebus .*--dry-run.*/u)?.[0] ?? ''
    expect((await runLine(printed, { env: { LITEBUS_DATABASE_URL: main.url } })).out).toMatch(
      /Omitted: \d+ of charge, commands that --to \w*billing.*address.changed can be handled after newer/su,
    )

    for (const line of repairs) expect(await run(line)).toMatchObject({ code: 0 })
    await traffic.stop()
    await until(async () => (await orders.drain()).unpublished === 0, patience)
    await billing.drain()
    expect(await main.charges()).toEqual(traffic.orders.toSorted())
    expect(await main.addresses()).toEqual(traffic.addresses)
    for (const line of [ofOrders, ofBilling]) expect(await run(line)).toMatchObject(healthy())
    expect((await run('litebus audit --service orders')).out).toMatch(
      /acknowledge +\w*customers .* on-call +replayed/u,
    )
  }, 180_000)
})
