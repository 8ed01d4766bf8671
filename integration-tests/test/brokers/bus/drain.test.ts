import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

await describeServiceBrokers('drain', [], (open) => {
  test('handles the messages that wait on the broker', async () => {
    await using broker = await open()
    const service = `${broker.prefix}billing`
    const contract = defineContract<number>({ name: 'charge', version: 1, receiver: service })
    const parts = async () => ({ storage: memoryStorage(), transport: await broker.connect(logger), logger })
    await using sender = createBus({ ...(await parts()), service: 'orders', sends: [contract] })
    for (let n = 0; n < 100; n++) await sender.send(contract, n, { orderingKey: String(n % 4) })
    await sender.drain()
    const handled: number[] = []
    const handlers = [defineHandler({ contract, handle: (n) => void handled.push(n) })]
    await using receiver = createBus({ ...(await parts()), service, handlers })
    expect(await receiver.drain()).toEqual({ unpublished: 0, unhandled: 0 })
    expect(handled).toHaveLength(100)
  }, 90_000)

  test('runOnce receives again on the same transport, and does not take itself for a foreign reader', async () => {
    await using broker = await open()
    const service = `${broker.prefix}billing`
    const contract = defineContract<number>({ name: 'charge', version: 1, receiver: service })
    const parts = async () => ({ storage: memoryStorage(), transport: await broker.connect(logger), logger })
    const handled: number[] = []
    const warnings: string[] = []
    await using sender = createBus({ ...(await parts()), service: 'orders', sends: [contract] })
    await using receiver = createBus({
      ...(await parts()),
      service,
      handlers: [defineHandler({ contract, handle: (n) => void handled.push(n) })],
      logger: { ...logger, warn: (text) => void warnings.push(text) },
    })
    for (const n of [1, 2]) {
      await sender.send(contract, n)
      await sender.runOnce()
      await receiver.runOnce()
      expect(handled).toHaveLength(n)
    }
    expect(warnings.join()).not.toContain('has a reader')
  }, 90_000)
})
