import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { anatomyOf, everyType } from '../../../support/payloads/typed-values.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

await describeServiceBrokers('a message with type notes', [], (open) => {
  test('reaches a subscriber with its types', async () => {
    await using scope = new AsyncDisposableStack()
    const broker = scope.use(await open())
    const contract = defineContract<unknown>({ name: 'placed', version: 1, stream: `${broker.prefix}orders` })
    const common = async (name: string) => ({
      service: broker.prefix + name,
      storage: memoryStorage(),
      transport: await broker.connect(logger),
      logger,
    })
    const { promise, resolve } = Promise.withResolvers()
    const orders = scope.use(createBus({ ...(await common('orders')), publishes: [contract] }))
    const handlers = [defineHandler({ contract, handle: resolve })]
    const billing = scope.use(createBus({ ...(await common('billing')), handlers }))
    await orders.start()
    await billing.start()
    await orders.publish(contract, everyType)
    expect(anatomyOf(await promise)).toEqual(anatomyOf(everyType))
  }, 90_000)
})
