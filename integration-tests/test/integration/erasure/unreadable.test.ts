import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { by } from '../../../support/operations/in-memory.ts'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { until } from '../../../support/services/eventually.ts'

const contract = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })

it.each(storageKinds)('an erasure in %s finds refused deliveries by their headers', async (kind) => {
  await using data = await testStorage(kind, 'billing')
  const broker = memoryBroker()
  const common = (service: string) => ({ service, logger, transport: memoryTransport({ broker }) })
  await using orders = createBus({ ...common('orders'), storage: memoryStorage(), publishes: [contract] })
  await using billing = createBus<unknown>({
    ...common('billing'),
    storage: data.open(),
    encryption: { ...encryption, requireEncrypted: true },
    handlers: [defineHandler({ contract, handle: () => undefined })],
  })
  await billing.start()
  await orders.start()
  for (const name of ['a', 'b', 'c', 'd'])
    await orders.publish(contract, secret, {
      tenantId: name,
      orderingKey: `k"ü${name}`,
      correlationId: `c${name}`,
    })
  const { id } = await orders.publish(contract, secret)
  const operations = createOperations({
    storage: billing.storage,
    principal: 'on-call',
    credentials: { application: ['app'] },
  })
  const dead = async () => (await billing.storage.inbox.query({ states: ['parked'] })).records
  await until(async () => (await dead()).length === 5)

  expect((await operations.erase({ tenant: 'a', correlationId: 'cb' }, by)).erased).toEqual({})
  for (const selection of [
    { tenant: 'a' },
    { orderingKey: 'k"üb' },
    { correlationId: 'cc' },
    { correlationId: id },
  ])
    expect(await operations.erase(selection, by)).toEqual({
      erased: { deadLetters: 1 },
      remaining: {},
      isComplete: true,
    })
  expect(await dead()).toMatchObject([{ message: { headers: { 'received.tenant-id': 'd' } } }])
})
