import type { MessageBus } from '@litebus/bus'
import type { MessageContract } from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import type { Pool } from 'pg'
import { orderPlaced, type Order } from '../contracts.ts'

/** Creates the table of the order service. */
export async function createOrderTable(pool: Pool): Promise<void> {
  await pool.query(`create table if not exists orders (
    order_id text primary key,
    placed_at timestamptz not null default now()
  )`)
}

/** What became of an order. */
export type Placement =
  { readonly outcome: 'placed'; readonly messageId: string } | { readonly outcome: 'known' }

/**
 * Writes the order and its message in one transaction: both exist, or neither does. The message carries the bytes
 * that the client sent, unchanged.
 */
export async function placeOrder(
  order: Order,
  body: Uint8Array,
  {
    bus,
    contract = orderPlaced,
  }: { readonly bus: MessageBus<PostgresTransaction>; readonly contract?: MessageContract<Order> },
): Promise<Placement> {
  return bus.transaction(async (transaction) => {
    const inserted = await transaction.query(
      'insert into orders (order_id) values ($1) on conflict do nothing',
      [order.orderId],
    )
    if (inserted.rowCount === 0) return { outcome: 'known' }
    const { id } = await bus.publish(contract, order, { transaction, body })
    return { outcome: 'placed', messageId: id }
  })
}
