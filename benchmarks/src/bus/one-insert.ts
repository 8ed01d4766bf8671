/* The job of the bus benchmarks: one insert in a transaction. */
import { setTimeout as delay } from 'node:timers/promises'
import {
  defineBatchHandler,
  defineContract,
  defineTransactionalHandler,
  type MessageHandler,
} from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import type { Side } from '../harness/benchmark.ts'

export const invoiceDue = defineContract<{ n: number }>({ name: 'invoice-due', version: 1 })
export const insertOne = 'insert into invoices (n) values ($1)'
export const insertMany = 'insert into invoices (n) select unnest($1::int[])'

/** The default concurrency of a bus. */
const concurrency = 8
const roundLimitMs = 300_000

/** The table of the job, which also tells when a round is complete. */
export interface Invoices extends AsyncDisposable {
  clear(): Promise<void>
  /** Resolves with `count` when that many rows are committed. Their numbers must not be negative. */
  untilCommitted(count: number): Promise<number>
}

export async function createInvoices(databaseUrl: string): Promise<Invoices> {
  const pool = new pg.Pool({ connectionString: databaseUrl, max: 1 })
  await pool.query('create table invoices (n int primary key)')
  return {
    clear: async () => {
      await pool.query('truncate invoices')
    },
    async untilCommitted(count) {
      for (const end = performance.now() + roundLimitMs; performance.now() < end;) {
        await delay(10)
        // A count takes time from the contestant, so it waits for the last row.
        const { rows } = await pool.query<{ n: number }>(
          'select case when max(n) >= $1::int - 1 then (select count(*)::int from invoices) end as n from invoices',
          [count],
        )
        if (rows[0]?.n === count) return count
      }
      throw new Error(`expected ${String(count)} invoices within ${String(roundLimitMs)} ms`)
    },
    [Symbol.asyncDispose]: () => pool.end(),
  }
}

export function invoiceHandler(
  onStart: (n: number) => void = () => undefined,
): MessageHandler<{ n: number }, PostgresTransaction> {
  return defineTransactionalHandler({
    contract: invoiceDue,
    async handle({ n }, { transaction }) {
      onStart(n)
      await transaction.query(insertOne, [n])
    },
  })
}

export function invoiceBatchHandler(): MessageHandler<{ n: number }, PostgresTransaction> {
  return defineBatchHandler({
    contract: invoiceDue,
    async handle(items, { transaction }) {
      const numbers = items.map(({ message }) => message.n)
      await transaction.query(insertMany, [numbers])
    },
  })
}

/** The baseline: the handler's transactions without any messaging. */
export function bareSide(databaseUrl: string, invoices: Invoices, messages: number): Side & AsyncDisposable {
  const pool = new pg.Pool({ connectionString: databaseUrl, idleTimeoutMillis: 0 })
  return {
    name: 'bare transactions',
    prepare: () => invoices.clear(),
    async run() {
      let next = 0
      const work = async (): Promise<void> => {
        const client = await pool.connect()
        for (let n = next++; n < messages; n = next++) {
          await client.query('begin')
          await client.query(insertOne, [n])
          await client.query('commit')
        }
        client.release()
      }
      await Promise.all(Array.from({ length: concurrency }, work))
      return messages
    },
    [Symbol.asyncDispose]: () => pool.end(),
  }
}
