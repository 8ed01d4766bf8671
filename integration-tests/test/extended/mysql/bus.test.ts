import { expect, it } from '@jest/globals'
import { createBus, partitionedStorage } from '@litebus/bus'
import { defineContract, defineHandler, failureOf, reject, silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { postgresTransport } from '@litebus/transport-postgres'
import { eventually } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import { sdkTelemetry } from '../../../support/telemetry/sdk-recorder.ts'

const task = defineContract<string>({ name: 'task', version: 1 })
const idle = defineHandler({ contract: task, handle: () => undefined })

await describeMysql('a bus', (server) => {
  it('refuses a transport through the database', () => {
    expect(() => postgresTransport({ connection: server.url })).toThrow('there is no transport through MySQL')
  })

  it('refuses sending from SQL, and partitions', async () => {
    await using database = await server.migratedDatabase()
    await using storage = mysqlStorage({ connection: database.url, isolation: 'read committed' })
    expect(() => createBus({ storage, handlers: [idle], fromSql: [task] })).toThrow(/fromSql.*MySQL/)
    expect(() =>
      createBus({
        storage: partitionedStorage({
          partitions: { home: storage },
          home: 'home',
          partitionOf: () => 'home',
        }),
        handlers: [idle],
      }),
    ).toThrow('expected a storage that can be partition home')
  })

  it('continues the trace of a request in its handler', async () => {
    await using database = await server.migratedDatabase()
    await using sdk = sdkTelemetry()
    const storage = mysqlStorage({ connection: database.url, isolation: 'read committed' })
    await using bus = createBus({ storage, handlers: [idle], telemetry: sdk.telemetry })
    await bus.start()
    await sdk.request(() => bus.transaction((transaction) => bus.send(task, 'one', { transaction })))
    await bus.drain()
    expect(sdk.ways()).toEqual(['POST /orders > process task'])
  })

  it('goes on leasing beside a row whose rule throws', async () => {
    await using database = await server.migratedDatabase()
    const [handled, errors]: [string[], string[]] = [[], []]
    const handler = defineHandler({
      contract: task,
      async handle(text) {
        if (text !== 'broken') return void handled.push(text)
        // The rule for a dead letter reads the message again, to write its reaction.
        await queryMysql(
          database.url,
          `update litebus_inbox_message set metadata = '{' where body = '"broken"'`,
        )
        return reject({ code: 'BROKEN' })
      },
    })
    await using bus = createBus({
      storage: mysqlStorage({ connection: database.url, isolation: 'read committed' }),
      handlers: [handler, defineHandler({ contract: failureOf(task), handle: () => undefined })],
      logger: { ...silentLogger, error: (text) => errors.push(text) },
    })
    await bus.start()
    await bus.send(task, 'broken')
    await eventually(
      () => {
        expect(errors).toContainEqual(expect.stringContaining('could not be stored'))
      },
      { expectation: 'the rule has thrown' },
    )
    for (const text of ['first', 'second']) await bus.send(task, text, { orderingKey: 'other' })
    await eventually(
      () => {
        expect(handled).toEqual(['first', 'second'])
      },
      { expectation: 'the other messages are handled' },
    )
  })
})
