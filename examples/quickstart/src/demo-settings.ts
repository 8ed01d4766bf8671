import { defineContract, type MessageContract } from '@litebus/core'
import { orderPlaced as original, type Order } from '@litebus/example-orders-and-billing/contracts'

const stream = `quickstart-${crypto.randomUUID().slice(0, 8)}`

/** The event of the example services, on a stream that nothing else on a real broker subscribes to. */
export const orderPlaced: MessageContract<Order> = defineContract({ ...original, stream })

/** Numbers of the demonstration: short leases, so that nobody waits a minute for a recovery. */
export const demo: {
  readonly orders: 40
  readonly leaseMs: 2000
  readonly killedAt: 'order-020'
  readonly stream: string
  readonly queue: string
} = Object.freeze({
  orders: 40,
  leaseMs: 2000,
  killedAt: 'order-020',
  stream,
  queue: `billing.from.${stream}`,
})
