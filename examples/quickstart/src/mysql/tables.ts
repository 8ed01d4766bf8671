import { createPool, type RowDataPacket } from 'mysql2/promise'

/** The tables of one run. Disposing of them drops them, together with those of its two buses. */
export interface DemoTables extends AsyncDisposable {
  /** Begins the name of each table. */
  readonly prefix: string
  /** Counts the orders, their invoices, and the orders without an invoice. */
  count(): Promise<Readonly<Record<'orders' | 'invoices' | 'lost', number>>>
}

/** Creates the tables of the application. The invoices have no unique key, so that a repeated one would show. */
export async function createTables(uri: string): Promise<DemoTables> {
  const prefix = `litebus_demo_${crypto.randomUUID().slice(0, 8)}_`
  const [orders, invoices] = [`${prefix}orders`, `${prefix}invoices`]
  const pool = createPool(uri)
  await pool.query('CREATE TABLE ?? (order_id VARCHAR(100) PRIMARY KEY)', [orders])
  await pool.query('CREATE TABLE ?? (order_id VARCHAR(100))', [invoices])
  const countOf = async (from: string, tables: readonly string[]): Promise<number> =>
    (await pool.query<RowDataPacket[]>(`SELECT 1 FROM ${from}`, [...tables]))[0].length
  return {
    prefix,
    count: async () => ({
      orders: await countOf('??', [orders]),
      invoices: await countOf('??', [invoices]),
      lost: await countOf('?? WHERE order_id NOT IN (SELECT order_id FROM ??)', [orders, invoices]),
    }),
    async [Symbol.asyncDispose]() {
      const [rows] = await pool.query<RowDataPacket[]>('SHOW TABLES')
      const names = rows.map((row) => String(Object.values(row)[0]))
      await pool.query('DROP TABLE ??', [names.filter((name) => name.startsWith(prefix))])
      await pool.end()
    },
  }
}
