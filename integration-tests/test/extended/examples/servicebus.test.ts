import { expect, it } from '@jest/globals'
import { orderAndBill, orders } from '../../../support/processes/order-and-bill.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startServiceBus } from '../../../support/services/servicebus/start-service-bus.ts'

await describeWithServices('orders and billing over Azure Service Bus', ['postgres'], ({ postgres }) => {
  it('need a database and a namespace, and nothing else', async () => {
    await using server = await startServiceBus()
    expect(await orderAndBill(postgres, { SERVICEBUS_CONNECTION_STRING: server.connectionString() })).toBe(
      orders,
    )
  }, 180_000)
})
