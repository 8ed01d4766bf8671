import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { containsText } from '../../../support/payloads/byte-search.ts'
import { encryption, keys, secret } from '../../../support/payloads/keys.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

await describeServiceBrokers('an encrypted message', [], (open) => {
  test('reaches a subscriber that has its key', async () => {
    await using scope = new AsyncDisposableStack()
    const broker = scope.use(await open())
    const contract = defineContract<string>({ name: 'placed', version: 1, stream: `${broker.prefix}orders` })
    const common = async (name: string) => ({
      service: broker.prefix + name,
      storage: memoryStorage(),
      transport: await broker.connect(logger),
      logger,
    })
    const handled = Promise.withResolvers<string>()
    const delivered: unknown[] = []
    const orders = scope.use(createBus({ ...(await common('orders')), publishes: [contract], encryption }))
    const billing = scope.use(
      createBus({
        ...(await common('billing')),
        handlers: [
          defineHandler({
            contract,
            handle: (text) => {
              handled.resolve(text)
            },
          }),
        ],
        ingress: {
          authorizeDelivery: ({ body, contentType }) =>
            delivered.push([contentType, containsText(body, secret)]) > 0,
        },
        encryption: { keys: { k1: keys.k1 }, requireEncrypted: true },
      }),
    )
    await orders.start()
    await billing.start()
    await orders.publish(contract, secret)
    expect(await handled.promise).toBe(secret)
    expect(delivered[0]).toEqual(['application/vnd.litebus.encrypted', false])
  }, 90_000)
})
