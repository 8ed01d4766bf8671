/* Each message increments one of many counters: the state of a saga, or a row of the application. */
import { createBus, sendBatch, type BusOptions, type LiteBus } from '@litebus/bus'
import { defineContract, defineTransactionalHandler } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import type { Side } from '../harness/benchmark.ts'

const counted = defineContract<string>({ name: 'counted', version: 1 })

/** The handler, the saga, and the handler with ordering keys. All drain a backlog with default options. */
export async function openSteps(
  scope: AsyncDisposableStack,
  connectionString: string,
  { instances, messages }: { readonly instances: number; readonly messages: number },
): Promise<{ readonly sides: readonly Side[]; readonly peakHeapMiB: () => number }> {
  const pool = scope.adopt(new pg.Pool({ connectionString, idleTimeoutMillis: 0 }), (opened) => opened.end())
  await scope.use(postgresStorage({ pool, schema: 'saga' })).schema.migrate()
  await pool.query('create table counters (key text primary key, count int not null)')
  await pool.query('insert into counters select generate_series(0, $1 - 1), 0', [instances])
  await pool.query(`insert into saga.saga (id, version, key, saga, tenant, status, correlation_id, progress, body)
    select lpad(key, 32, '0')::uuid, 1, key, 'counter', '', 'running', key, '{"timeouts":{},"pendingJobs":0,"steps":[]}', '0' from counters`)
  await pool.query('vacuum analyze counters, saga.saga')

  let [left, next, peakHeap] = [0, 0, 0]
  let round = Promise.withResolvers<number>()
  const count = (): void => {
    if ((left -= 1) === 0) round.resolve(messages)
  }
  const saga = defineSaga({
    state: defineContract<number>({ name: 'counter', version: 1 }),
    steps: ({ start, on }) => [
      start(counted, { key: String, handle: () => 0 }),
      on(counted, {
        key: String,
        handle(_, state) {
          if (left % 200 === 0) peakHeap = Math.max(peakHeap, process.memoryUsage().heapUsed)
          count()
          return state + 1
        },
      }),
    ],
  })
  const handler = defineTransactionalHandler<string, PostgresTransaction>({
    contract: counted,
    async handle(key, { transaction }) {
      count()
      await transaction.query('update counters set count = count + 1 where key = $1', [key])
    },
  })
  const side = (name: string, options: Partial<BusOptions<PostgresTransaction>>): Side => {
    let bus: LiteBus<PostgresTransaction>
    return {
      name,
      async prepare() {
        bus = createBus({ storage: postgresStorage({ pool, schema: name }), ...options })
        await bus.prepare()
        // A prime stride spreads the keys over the table.
        const keys = Array.from({ length: messages }, () => String((next += 7919) % instances))
        await sendBatch(
          bus,
          counted,
          keys.map((message) => ({ message, options: name === 'ordered' ? { orderingKey: message } : {} })),
        )
        left = messages
        round = Promise.withResolvers()
      },
      run: () => bus.start().then(() => round.promise),
      async end() {
        await bus.stop()
      },
    }
  }
  return {
    sides: [
      side('handler', { handlers: [handler] }),
      side('saga', { sagas: [saga] }),
      side('ordered', { handlers: [handler] }),
    ],
    peakHeapMiB: () => Math.round(peakHeap / 2 ** 20),
  }
}
