import type { MessageBus } from '@litebus/bus'
import { createOrderTable, placeOrder } from '@litebus/example-orders-and-billing/place-order'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import type { Pool } from 'pg'
import { orderPlaced } from './demo-settings.ts'
import type { SampleOrder } from './sample-orders.ts'

/** The orders that were placed, and the one that was not. */
export interface PlacedOrders {
  /** Message id by order. */
  readonly ids: ReadonlyMap<string, string>
  /** Id of the message whose transaction was rolled back. */
  readonly rolledBack: string
}

/** Places all orders, and one whose transaction is rolled back. */
export async function placeAll(
  pool: Pool,
  bus: MessageBus<PostgresTransaction>,
  orders: readonly SampleOrder[],
): Promise<PlacedOrders> {
  await createOrderTable(pool)
  const ids = new Map<string, string>()
  for (const { orderId, body } of orders) {
    const placement = await placeOrder({ orderId }, body, { bus, contract: orderPlaced })
    if (placement.outcome === 'placed') ids.set(orderId, placement.messageId)
  }
  return { ids, rolledBack: await rollBackOne(bus) }
}

async function rollBackOne(bus: MessageBus<PostgresTransaction>): Promise<string> {
  const cancelled = new Error('the order was cancelled')
  let messageId = ''
  try {
    await bus.transaction(async (transaction) => {
      await transaction.query("insert into orders (order_id) values ('order-rolled-back')")
      const order = { orderId: 'order-rolled-back' }
      messageId = (await bus.publish(orderPlaced, order, { transaction })).id
      throw cancelled
    })
  } catch (error) {
    if (error !== cancelled) throw error
  }
  return messageId
}
