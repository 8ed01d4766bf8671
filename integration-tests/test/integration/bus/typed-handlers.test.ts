import { expect, it } from '@jest/globals'
import { jobOf } from '@litebus/bus'
import { createTestBus, handlerErrors } from '@litebus/bus/testing'
import { defineContract, defineJob, handlersFor, type TransactionOf } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('handlersFor', ['postgres'], ({ postgres }) => {
  it('types transactions, rows and results of all kinds of handlers', async () => {
    await using database = await postgres.migratedDatabase()
    const storage = postgresStorage({ connection: database.url })
    const { defineHandler, defineTransactionalHandler, defineBatchHandler } = handlersFor(storage)
    const job = defineJob<number, number>({ name: 'job', version: 1 })
    const event = defineContract<number>({ name: 'event', version: 1 })
    const seen: number[] = []
    const double = async (transaction: TransactionOf<typeof storage>, n: number): Promise<number> =>
      (await transaction.query<{ n: number }>('select 2 * $1::int as n', [n])).rows[0]?.n ?? 0
    // @ts-expect-error -- the result is a number
    defineHandler({ contract: job, handle: () => 'text' })
    // @ts-expect-error -- not a transaction of this storage
    defineHandler({ contract: event, handle: (n, { send }) => void send(job, n, { transaction: 42 }) })

    await using bus = await createTestBus({
      storage,
      handlers: [
        defineTransactionalHandler({ contract: job, handle: (n, { transaction }) => double(transaction, n) }),
        defineBatchHandler({
          contract: event,
          async handle(items, { transaction }) {
            for (const { message } of items) seen.push(await double(transaction, message))
          },
        }),
        defineHandler({
          contract: event,
          group: 'plain',
          async handle(n, context) {
            await storage.transaction({ ...context }.completeIn)
            seen.push(n)
          },
        }),
      ],
    })
    const doubling = jobOf(bus, job, (await bus.send(job, 21, { afterMs: 3_600_000 })).id)
    await bus.deliver(event, 1)
    expect(await doubling.status()).toEqual({ state: 'waiting' })
    await bus.advance(3_600_000)
    expect(await doubling.status()).toEqual({ state: 'succeeded', result: 42 })
    expect(seen).toEqual([2, 1])
    expect(handlerErrors(bus)).toEqual([])
  })
})
