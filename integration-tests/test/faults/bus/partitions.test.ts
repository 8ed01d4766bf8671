import { expect, it } from '@jest/globals'
import { createBus, partitionedStorage } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { postgres, startPostgresNode, until } from '../../../support/services/index.ts'

const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
const ping = defineContract<number>({ name: 'ping', version: 1 })
const logger = silentLogger
const patience = { timeoutMs: 180_000, intervalMs: 200 }
const events = process.env['LITEBUS_LONG'] === '1' ? 10_000 : 4000
const entries = Array.from({ length: events }, (_, n) => ({
  message: n,
  options: { tenantId: `${'abc'.charAt(n % 3)}${String(n % 4)}`, orderingKey: `k${String(n % 5)}` },
}))

async function query(url: string, text: string): Promise<{ n: number }[]> {
  const client = new pg.Client(url)
  await client.connect()
  return (await client.query<{ n: number }>(text).finally(() => client.end())).rows
}

const byKey = (numbers: readonly number[]) => Map.groupBy(numbers, (n) => JSON.stringify(entries[n]?.options))

await describeWithServices('two instances on three partitions', ['rabbitmq'], ({ rabbitmq }) => {
  it('handle keyed events once, in order and in the right database, while a server is killed and restarted', async () => {
    await using vhost = await rabbitmq.createVhost()
    await using a = await (await postgres()).createDatabase()
    await using b = await startPostgresNode()
    await using c = await (await postgres()).createDatabase()
    const databases = Object.entries({ a, b, c })
    for (const [, { url }] of databases) await query(url, 'create table effect (position serial, n integer)')
    const transport = () => amqpTransport({ url: vhost.url, logger })
    const pings: number[] = []
    const seen = new Set<number>()
    const halfway = Promise.withResolvers<undefined>()
    const instance = () =>
      createBus({
        service: 'billing',
        storage: partitionedStorage({
          partitions: Object.fromEntries(
            databases.map(([name, { url }]) => [name, postgresStorage({ connection: url, logger })]),
          ),
          home: 'a',
          partitionOf: (tenantId) => tenantId[0],
        }),
        transport: transport(),
        handlers: [
          defineTransactionalHandler<number, PostgresTransaction>({
            contract: placed,
            async handle(n, { transaction, partition }) {
              await transaction.query('insert into effect (n) values ($1)', [n])
              if (seen.add(n).size > 500 && partition === 'b') halfway.resolve(undefined)
            },
          }),
          defineTransactionalHandler({ contract: ping, handle: (n) => void pings.push(n) }),
        ],
        // The leases whose commits the crash has interrupted have to expire.
        worker: { leaseMs: 15_000 },
        logger,
      })
    await using first = instance()
    await using second = instance()
    await using orders = createBus({
      service: 'orders',
      storage: postgresStorage({ connection: a.url, logger }),
      transport: transport(),
      publishes: [placed],
      logger,
    })
    await Promise.all([first.start(), second.start()])
    await until(async () => (await first.health()).parts.every(({ status }) => status === 'up'), patience)
    await orders.start()

    await orders.publishBatch(placed, entries.slice(0, events * 0.6))
    await halfway.promise
    await b.kill()
    await orders.publishBatch(placed, entries.slice(events * 0.6))
    await first.send(ping, 1, { tenantId: 'c0' })
    await until(() => pings.length > 0, patience)
    await until(async () => {
      const reports = await Promise.all([first.health(), second.health()])
      return reports.some(
        ({ status, parts }) =>
          status === 'down' &&
          ['storage:b', 'ingress'].every((name) =>
            parts.some((part) => part.name === name && part.status === 'down'),
          ),
      )
    }, patience)
    await b.start()

    // Only a stall fails, however busy the machine is.
    for (let goal = 1000; goal <= entries.length; goal += 1000) await until(() => seen.size >= goal, patience)
    await until(async () => (await first.drain()).unhandled === 0, patience)
    for (const [name, { url }] of databases) {
      const found = await query(url, 'select n from effect order by position')
      const expected = entries.filter(({ options }) => options.tenantId.startsWith(name))
      expect(byKey(found.map(({ n }) => n))).toEqual(byKey(expected.map(({ message }) => message)))
    }
  }, 900_000)
})
