import { defineContract, type MessageContract } from '@litebus/core'
import { orderPlaced as original, type Order } from '@litebus/example-orders-and-billing/contracts'

const stream = `quickstart-${crypto.randomUUID().slice(0, 8)}`

/** The event of the example services, on a stream that nothing else on a real broker subscribes to. */
export const orderPlaced: MessageContract<Order> = defineContract({ ...original, stream })

/** Numbers and names of the demonstration. */
export const demo: {
  readonly orders: 40
  readonly killedAt: 'order-020'
  readonly stream: string
  readonly queue: string
} = Object.freeze({
  orders: 40,
  killedAt: 'order-020',
  stream,
  queue: `billing.from.${stream}`,
})
