import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import { eventually } from '../../../support/services/index.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

await describeServiceBrokers('a replay', ['postgres'], (open, { postgres }) => {
  test('gives one or all new services their history in order, and repeats nothing for an existing one', async () => {
    await using scope = new AsyncDisposableStack()
    const broker = scope.use(await open())
    const { url: connection } = scope.use(await postgres.createDatabase())
    const stream = `${broker.prefix}orders`
    const contract = defineContract<number>({ name: 'placed', version: 1, stream })
    const start = async (name: string) => {
      const handled: number[] = []
      const replayIds: unknown[] = []
      const transport = await broker.connect(logger)
      const bus = scope.use(
        createBus({
          service: broker.prefix + name,
          storage: postgresStorage({ connection, logger }),
          transport,
          publishes: [contract],
          handlers: [
            defineHandler({
              contract,
              handle(number, { replayId }) {
                handled.push(number)
                replayIds.push(replayId)
              },
            }),
          ],
          logger,
        }),
      )
      await bus.start()
      const hasHandled = (...expected: number[]) =>
        eventually(
          () => {
            expect(handled).toEqual(expected)
          },
          { expectation: `the events of ${name}` },
        )
      return { bus, hasHandled, replayIds, system: transport.system }
    }
    const orders = await start('orders')
    for (const number of [1, 2, 3]) await orders.bus.publish(contract, number, { orderingKey: 'k' })
    await orders.hasHandled(1, 2, 3)
    const operations = createOperations({ storage: orders.bus.storage })
    await eventually(
      async () => {
        const { retained, warnings } = await operations.planReplay({ streams: [stream] })
        expect(retained?.count).toBe(3)
        expect(warnings.join()).not.toContain('instance')
      },
      { expectation: 'three published events, and a relay' },
    )

    const search = await start('search')
    const mail = await start('mail')
    // On Kafka, a new service reads the earlier events by itself.
    const keepsEvents = mail.system === 'kafka'
    await operations.replay({ to: `${broker.prefix}mail`, actor: 'ada', reason: 'new service' })
    await mail.hasHandled(1, 2, 3)
    const replay = await operations.replay({
      toAll: true,
      streams: [stream],
      actor: 'ada',
      reason: 'new service',
    })
    expect(replay).toMatchObject({ queued: 3, isFinished: true })
    await orders.bus.publish(contract, 4, { orderingKey: 'k' })
    await search.hasHandled(1, 2, 3, 4)
    await orders.hasHandled(1, 2, 3, 4)
    await mail.hasHandled(1, 2, 3, 4)
    const mark = keepsEvents ? undefined : replay.id
    expect(search.replayIds).toEqual([mark, mark, mark, undefined])
  }, 90_000)
})
