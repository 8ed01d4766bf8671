import { expect, it } from '@jest/globals'
import { orderAndBill, orders } from '../../../support/processes/order-and-bill.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('orders and billing over SQS', ['postgres', 'sqs'], ({ postgres, sqs }) => {
  it('need the address of the database and that of SQS, and nothing else', async () => {
    const address = new URL(sqs.url)
    address.username = 'test'
    address.password = 'test'
    expect(await orderAndBill(postgres, { SQS_URL: address.href })).toBe(orders)
  }, 180_000)
})
