import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineBatchHandler, defineContract, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { readPage } from '../../../support/readmes/pages.ts'
import { startPostgresNode } from '../../../support/services/index.ts'
import { databaseClock } from '../../../support/services/postgres/database-clock.ts'

const dayMs = 86_400_000
const perDay = 250
const body = 'x'.repeat(300)

/** The formula of the manual, which has the default times of retention. */
function estimate(copies: number): number {
  const formula = /\((\d+) days × \((\d+) bytes \+ body\) \+ (\d+) days × (\d+) bytes\)/
  const [, payloadDays = NaN, rowBytes = NaN, idDays = NaN, idBytes = NaN] =
    formula.exec(readPage('docs/operations/scaling.md'))?.map(Number) ?? []
  return copies * perDay * (payloadDays * (rowBytes + body.length) + idDays * idBytes)
}

it.each([
  ['jobs', 1],
  ['events with ordering keys, in an outbox and an inbox', 2],
])(
  'the formula for disk space covers the tables of %s once retention has levelled off',
  async (_, copies) => {
    await using scope = new AsyncDisposableStack()
    // An open transaction in any database of a shared server would keep dead rows from being removed.
    const { url } = scope.use(await startPostgresNode())
    const clock = scope.use(await databaseClock(url))
    // Unlike a pool, a client has closed its socket when `end` resolves, and so before the server stops.
    const admin = scope.adopt(new pg.Client(url), (client) => client.end())
    await admin.connect()
    const isEvent = copies === 2
    const contract = defineContract<string>({
      name: 'order.placed',
      version: 1,
      ...(isEvent && { stream: 'orders' }),
    })
    const bus = scope.use(
      createBus({
        service: 'shop',
        storage: postgresStorage({ connection: url, logger }),
        logger,
        // The test runs retention itself, once a day and before the vacuum.
        worker: { retention: false },
        handlers: [defineBatchHandler({ contract, handle: () => undefined })],
        ...(isEvent && {
          publishes: [contract],
          relay: { retention: false },
          transport: memoryTransport({ broker: memoryBroker() }),
        }),
      }),
    )
    await bus.start()
    const bytes = async (): Promise<number> => {
      const { rows } = await admin.query<{ bytes: string }>(
        'select sum(pg_total_relation_size(relid)) as bytes from pg_stat_user_tables',
      )
      return Number(rows[0]?.bytes)
    }
    const empty = await bytes()

    let deletedIds = 0
    for (let day = 0; day < 36; day++) {
      const items = Array.from({ length: perDay }, (_, n) => ({
        message: body,
        ...(isEvent && { options: { orderingKey: `order-${String(day * perDay + n)}` } }),
      }))
      await (isEvent ? bus.publishBatch(contract, items) : bus.sendBatch(contract, items))
      await bus.drain(100_000)
      for (const store of [bus.storage.inbox, bus.storage.outbox])
        deletedIds += (await store.runRetention({})).identities
      await admin.query('vacuum')
      await clock.advance(dayMs)
    }

    const found = (await bytes()) - empty
    expect(deletedIds).toBeGreaterThan(0)
    expect(estimate(copies)).toBeGreaterThan(found)
    expect(estimate(copies)).toBeLessThan(1.6 * found)
  },
  600_000,
)
