/*
 * Runs statements in the transactions of Prisma 8.
 *
 * Prisma opens savepoints for nested transactions, and by itself for a write of several statements. While one is open, it
 * refuses the statements of the outer `tx`, so ours wait until it has closed.
 *
 * Prisma checks that only when a statement begins. A savepoint that is opened a moment later can reach the server first, and
 * its rollback would undo our statement. So each write leaves a token in a setting of the transaction, which such a rollback
 * removes too. A second statement, which Prisma accepts only after that savepoint has closed, looks for the token. If the
 * token is gone, the write is repeated.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { InvalidOperationError } from '@litebus/core'
import { withColumn } from '../transaction/marks.ts'

/** The `tx` of `db.transaction(async (tx) => …)` in Prisma 8. */
export interface Prisma8Transaction {
  /** Whether the transaction has ended. Absent on a client. */
  readonly invalidated: boolean
  /** Builds plans from SQL. */
  readonly raw: { sql(strings: TemplateStringsArray): { affectedCount(): { build(): object } } }
  /** Runs a plan, and returns its rows. */
  query(plan: never): PromiseLike<unknown>
}

type Row = Readonly<Record<string, unknown>>

/** How long a statement waits for a savepoint of other work, and at which interval it tries. Prisma reports no event. */
const patienceMs = 5000
const pauseMs = 2

const tokens = "coalesce(current_setting('litebus.prisma_writes', true), '')"
const setTokens = (value: string): string => `set_config('litebus.prisma_writes', ${value}, true)`

/** Whether a value is a transaction of Prisma 8, open or not. */
export function isPrisma8Transaction(handle: object): handle is Prisma8Transaction {
  const { invalidated, raw } = handle as Partial<Prisma8Transaction>
  return typeof invalidated === 'boolean' && typeof raw?.sql === 'function'
}

/** Sends one of our statements through `handle`, and returns its rows. */
export async function runInPrisma8(
  handle: Prisma8Transaction,
  text: string,
  values: readonly unknown[],
): Promise<readonly Row[]> {
  const token = `'${randomUUID()}'`
  const traced = withColumn(text, `length(${setTokens(`${tokens} || ${token}`)}) as litebus_token`)
  if (traced === undefined) return run(handle, text, values)
  const takeToken = `select case when position(${token} in ${tokens}) > 0
      then length(${setTokens(`replace(${tokens}, ${token}, '')`)}) end as found`
  for (;;) {
    const rows = await run(handle, traced, values)
    if ((await run(handle, takeToken, []))[0]?.found !== null)
      return rows.map((row) =>
        Object.fromEntries(Object.entries(row).filter(([name]) => name !== 'litebus_token')),
      )
  }
}

async function run(
  handle: Prisma8Transaction,
  sql: string,
  params: readonly unknown[],
): Promise<readonly Row[]> {
  // Prisma sends the SQL of a plan that has some as it is. It decodes no rows for a plan that only expects a count.
  const plan = { ...handle.raw.sql``.affectedCount().build(), sql, params }
  const deadline = performance.now() + patienceMs
  for (;;) {
    try {
      return (await handle.query(plan as never)) as readonly Row[]
    } catch (error) {
      if (Reflect.get(Object(error), 'code') !== 'RUNTIME.TRANSACTION_SUSPENDED') throw error
      if (performance.now() > deadline) throw besideSavepoint(error)
      await sleep(pauseMs)
    }
  }
}

function besideSavepoint(cause: unknown): InvalidOperationError {
  return new InvalidOperationError(
    `expected a tx of Prisma without an open nested transaction, found one open for ${String(patienceMs)} ms: inside a nested transaction, pass its own tx; otherwise await it before you send`,
    { cause },
  )
}
