import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, type Logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const orderPlaced = defineContract<{ id: string }>({ name: 'order-placed', version: 1 })

/** Keeps warnings and errors, each with its fields. */
function keptIn(lines: string[]): Logger {
  const keep: Logger['warn'] = (message, fields) => lines.push(`${message} ${JSON.stringify(fields)}`)
  return { ...silentLogger, warn: keep, error: keep }
}

const wireTo = (url: string) => startTcpProxy({ port: Number(new URL(url).port) })

await describeWithServices('a service at its start', ['postgres', 'rabbitmq'], ({ postgres, rabbitmq }) => {
  test.each([
    ['migration', [/migrate first/]],
    ['database and broker', [/PostgreSQL/, /AMQP|broker/]],
  ])(
    'lacks its %s: logs one line for each, and works once they exist',
    async (missing, expected) => {
      await using database = await postgres.createDatabase()
      await using vhost = await rabbitmq.createVhost()
      await using toDatabase = await wireTo(database.url)
      await using toBroker = await wireTo(vhost.url)
      const isCutOff = missing !== 'migration'
      if (isCutOff) for (const wire of [toDatabase, toBroker]) wire.refuse()
      const lines: string[] = []
      const logger = keptIn(lines)
      const handled = Promise.withResolvers<string>()
      const storage = postgresStorage({ connection: toDatabase.through(database.url), logger })
      await using bus = createBus({
        storage,
        migrate: isCutOff,
        // Retention starts at once, and runs into the missing resource too.
        worker: { random: () => 0 },
        transport: amqpTransport({
          url: toBroker.through(vhost.url),
          topology: { queues: [{ name: 'billing', ordered: true }] },
          logger,
        }),
        source: 'billing',
        handlers: [
          defineHandler({
            contract: orderPlaced,
            handle: ({ id }) => {
              handled.resolve(id)
            },
          }),
        ],
        ingress: { trustTenant: true, retryPollIntervalMs: 200 },
        sends: [orderPlaced],
        routing: { resolve: () => ({ destination: 'billing' }) },
        logger,
      })
      const untilDown = (names: readonly string[]) =>
        eventually(
          async () => {
            const down = (await bus.health()).parts.filter(({ status }) => status === 'down')
            expect(down.map(({ name }) => name)).toEqual(names)
          },
          { expectation: `the parts that are down to be [${names.join(', ')}]`, timeoutMs: 40_000 },
        )
      await bus.start()
      await untilDown(
        isCutOff
          ? ['storage', 'transport', 'relay', 'worker', 'ingress']
          : ['storage', 'relay', 'worker', 'ingress'],
      )

      toDatabase.accept()
      toBroker.accept()
      if (!isCutOff) await storage.schema.migrate()
      await untilDown([])
      await bus.send(orderPlaced, { id: '7' })
      expect(await handled.promise).toBe('7')
      expect(lines).toEqual(expected.map((line): unknown => expect.stringMatching(line)))
    },
    120_000,
  )

  test.each([
    ['database', /PostgreSQL/, 'store is unavailable: subscribing when it is back'],
    ['broker', /AMQP|broker/, 'destination is unavailable: its messages wait'],
  ])(
    'lacks its %s while a message waits: still logs one line',
    async (missing, expected, consequence) => {
      await using database = await postgres.createDatabase()
      await using vhost = await rabbitmq.createVhost()
      await using wire = await wireTo(missing === 'broker' ? vhost.url : database.url)
      const [lines, infos]: [string[], string[]] = [[], []]
      const logger: Logger = { ...keptIn(lines), info: (message) => infos.push(message) }
      const partsOf = (url: string, connection: string) => ({
        storage: postgresStorage({ connection, logger }),
        transport: amqpTransport({ url, topology: { queues: [{ name: 'billing', ordered: true }] }, logger }),
        sends: [orderPlaced],
        routing: { resolve: () => ({ destination: 'billing' }) },
        logger,
      })
      const sender = partsOf(vhost.url, database.url)
      await using before = createBus(sender)
      await sender.storage.schema.migrate()
      await before.send(orderPlaced, { id: '7' })
      // Its relay takes the message to the queue.
      if (missing === 'database') await before.start()

      wire.refuse()
      const handled = Promise.withResolvers<unknown>()
      await using bus = createBus({
        ...(missing === 'broker'
          ? partsOf(wire.through(vhost.url), database.url)
          : partsOf(vhost.url, wire.through(database.url))),
        source: 'billing',
        handlers: [defineHandler({ contract: orderPlaced, handle: handled.resolve })],
        ingress: { trustTenant: true, retryPollIntervalMs: 200 },
      })
      await bus.start()
      await eventually(
        () => {
          expect([...infos, ...lines].join('\n')).toContain(consequence)
        },
        { expectation: 'the message to wait' },
      )
      wire.accept()
      expect(await handled.promise).toEqual({ id: '7' })
      expect(lines).toEqual([expect.stringMatching(expected)])
    },
    120_000,
  )

  test('waits in migrate() for its database only when it is asked to', async () => {
    await using database = await postgres.createDatabase()
    await using wire = await wireTo(database.url)
    wire.refuse()
    const lines: string[] = []
    await using storage = postgresStorage({ connection: wire.through(database.url), logger: keptIn(lines) })
    await expect(storage.schema.migrate()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    const migrated = storage.schema.migrate({ wait: true })
    await eventually(
      () => {
        expect(lines).toHaveLength(1)
      },
      { expectation: 'a line about the database' },
    )
    wire.accept()
    await migrated
    expect(await storage.schema.validate()).toMatchObject({ valid: true })
    expect(lines).toEqual([expect.stringContaining('PostgreSQL')])
  }, 120_000)
})
