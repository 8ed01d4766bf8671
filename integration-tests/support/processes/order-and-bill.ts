import { expect } from '@jest/globals'
import pg from 'pg'
import { eventually, type PostgresService } from '../services/index.ts'
import { startService } from './service-process.ts'

/** How many orders are placed. */
export const orders = 50

/**
 * Places orders with the example's services over the broker that `environment` names. Returns how many were invoiced
 * once both services have exited.
 */
export async function orderAndBill(
  postgres: Pick<PostgresService, 'createDatabase'>,
  environment: Readonly<Record<string, string>>,
  example?: string,
): Promise<number> {
  await using database = await postgres.createDatabase()
  const env = { ...environment, DATABASE_URL: database.url }
  await using ordersService = await startService('orders', env, example)
  await using billing = await startService('billing', env, example)
  for (const { url } of [ordersService, billing])
    expect((await fetch(`${url}/health/ready`)).status).toBe(200)
  await Promise.all(
    Array.from({ length: orders }, async (_, index) => {
      const response = await fetch(`${ordersService.url}/orders`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ orderId: `order-${String(index)}` }),
      })
      expect(response.status).toBe(201)
    }),
  )
  const pool = new pg.Pool({ connectionString: database.url, max: 1 })
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(() => pool.end())
  await eventually(
    async () => {
      const { rows } = await pool.query('select count(*)::int as n from invoices')
      expect(rows).toEqual([{ n: orders }])
    },
    { expectation: 'one invoice per order' },
  )
  expect(await billing.terminate()).toBe(0)
  expect(await ordersService.terminate()).toBe(0)
  const { rows } = await pool.query<{ n: number }>('select count(distinct order_id)::int as n from invoices')
  return rows[0]?.n ?? 0
}
