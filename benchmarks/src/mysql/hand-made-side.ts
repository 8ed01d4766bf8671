/* A queue of one table, without retries, order, deduplication or history. */
import { setTimeout as delay } from 'node:timers/promises'
import { createPool, type PoolConnection, type RowDataPacket } from 'mysql2/promise'
import { insertInvoice, insertOrder, type Order, type Queue, type Setting } from './side.ts'

/**
 * A plain worker takes up to 50 jobs in one transaction. For a transactional handler, eight workers take one job each,
 * and commit its deletion with the handler's insert. An idle queue is polled ten times a second.
 */
export async function handMade({ url, onStart }: Setting, isTransactional: boolean): Promise<Queue> {
  const pool = createPool({ uri: url, trace: false })
  pool.pool.on('connection', (one) => one.query('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED'))
  await pool.query('CREATE TABLE IF NOT EXISTS job (id BIGINT AUTO_INCREMENT PRIMARY KEY, body TEXT)')

  const [workerCount, limit] = isTransactional ? [8, 1] : [1, 50]

  async function inTransaction<T>(work: (connection: PoolConnection) => Promise<T>): Promise<T> {
    const connection = await pool.getConnection()
    await connection.beginTransaction()
    const result = await work(connection)
    await connection.commit()
    connection.release()
    return result
  }
  async function take(connection: PoolConnection): Promise<number> {
    const [rows] = await connection.query<(RowDataPacket & { id: number; body: string })[]>(
      'SELECT id, body FROM job ORDER BY id LIMIT ? FOR UPDATE SKIP LOCKED',
      [limit],
    )
    for (const { body } of rows) {
      const order = JSON.parse(body) as Order
      onStart(order)
      if (isTransactional) await connection.query(insertInvoice(order))
    }
    if (rows.length > 0) await connection.query('DELETE FROM job WHERE id IN (?)', [rows.map(({ id }) => id)])
    return rows.length
  }
  return {
    send: (order) =>
      inTransaction(async (connection) => {
        await connection.query(insertOrder(order))
        await connection.query('INSERT INTO job (body) VALUES (?)', [JSON.stringify(order)])
      }),
    work() {
      const stop = new AbortController()
      const workers = Array.from({ length: workerCount }, async () => {
        while (!stop.signal.aborted)
          if ((await inTransaction(take)) < limit)
            await delay(100 * workerCount, undefined, stop).catch(() => undefined)
      })
      return Promise.resolve(() => {
        stop.abort()
        return Promise.all(workers)
      })
    },
  }
}
