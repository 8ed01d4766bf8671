import { setTimeout as delay } from 'node:timers/promises'
import { createBus, defineWorkflow, sendSignal, type MessageBus } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import type { BenchmarkContext } from '../harness/benchmark.ts'

const order = defineContract<number>({ name: 'order', version: 1 })
const flow = defineJob<number>({ name: 'flow', version: 1 })

/** The ways to send one unit of work. */
export const workloads: Readonly<
  Record<string, (bus: MessageBus<PostgresTransaction>, n: number) => Promise<unknown>>
> = {
  // Without a delay, its sender would claim it, and no scan would run.
  line: (bus, n) => bus.send(order, n, { afterMs: 200 }),
  timers: (bus, n) => bus.schedule(order, n, { key: String(n), afterMs: 200 }),
  unique: (bus, n) => bus.send(order, n, { uniqueKey: String(n) }),
  async signals(bus, n) {
    const { id } = await bus.send(flow, n)
    await delay(300)
    await sendSignal(bus, order, n, { job: flow, id })
  },
}

/** Buffers per unit: without an open transaction, and in the first and the last of four windows beside one. */
export type BufferFigures = Readonly<Record<'before' | 'first' | 'last' | 'growth', number>>

/** Sends windows of `count` units at 100 a second. From the second on, another session keeps a snapshot and a transaction id. */
export async function besideOpenTransaction(
  context: BenchmarkContext,
  name: string,
  count: number,
): Promise<BufferFigures> {
  await using scope = new AsyncDisposableStack()
  const connection = await context.createDatabase()
  let sent = 0
  let handled = 0
  const done = (): void => void (handled += 1)
  const handler =
    name === 'signals'
      ? defineWorkflow({
          contract: flow,
          async handle(_, { receive, step }) {
            await receive('paid', order, { timeoutMs: 3_600_000 })
            await step('end', done)
          },
        })
      : defineHandler({ contract: order, handle: done })
  const storage = postgresStorage({ connection, logger })
  const bus = scope.use(createBus({ service: 'shop', storage, handlers: [handler], logger }))
  const [monitor, holder] = [0, 1].map(() =>
    scope.adopt(new pg.Client(connection), (client) => client.end()),
  ) as [pg.Client, pg.Client]
  await Promise.all([monitor.connect(), holder.connect(), bus.start()])

  const buffers = async (): Promise<number> => {
    const { rows } = await monitor.query<{ total: string }>(
      `select sum(heap_blks_hit + heap_blks_read + coalesce(idx_blks_hit + idx_blks_read, 0)) as total from pg_statio_user_tables`,
    )
    return Number(rows[0]?.total)
  }
  const window = async (): Promise<number> => {
    const before = await buffers()
    const sends: Promise<unknown>[] = []
    while (sends.length < count) {
      await delay(10)
      // A slow machine must not build up a backlog, which is cheaper to lease.
      if (sent - handled < 200) sends.push(Promise.resolve(workloads[name]?.(bus, (sent += 1))))
    }
    await Promise.all(sends)
    while (handled < sent) await delay(20)
    return Math.round(((await buffers()) - before) / count)
  }
  // The server's statistics lag by about a second. After one window, each has as much of the previous one as it lacks.
  await window()
  const before = await window()
  await holder.query('begin isolation level repeatable read; select pg_current_xact_id()')
  const [first, , , last] = [await window(), await window(), await window(), await window()]
  return { before, first, last, growth: last / before }
}
