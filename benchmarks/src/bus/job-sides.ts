import { setTimeout as delay } from 'node:timers/promises'
import { createBus } from '@litebus/bus'
import { defineHandler, type AnyMessageHandler } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { createPostgresBackend, Queue, Worker } from 'bullmq'
import { Logger, makeWorkerUtils, run, type Runner } from 'graphile-worker'
import pg from 'pg'
import { PgBoss, type Db, type Job, type WorkOptions } from 'pg-boss'
import type { BenchmarkContext, Side } from '../harness/benchmark.ts'
import { measure, type Measured } from '../harness/measure.ts'
import {
  bareSide,
  createInvoices,
  insertMany,
  insertOne,
  invoiceBatchHandler,
  invoiceDue,
  invoiceHandler,
  type Invoices,
} from './one-insert.ts'

interface Round {
  readonly scope: AsyncDisposableStack
  readonly url: string
  readonly invoices: Invoices
  readonly jobs: readonly { readonly n: number }[]
}

/** The default concurrency of a bus, which every tuned peer gets too. */
const concurrency = 8

/**
 * Runs the one-insert job without a broker. Each backlog is large enough for a round of a second or more, so that the start
 * of a worker is a small part of it.
 */
export async function compareOneInsertJobs(context: BenchmarkContext): Promise<Measured[]> {
  await using scope = new AsyncDisposableStack()
  const url = await context.createDatabase()
  const invoices = scope.use(await createInvoices(url))
  const backlog = (factor: number): Round => {
    const length = Math.ceil(factor * Number(context.options['messages'] ?? 6000))
    return { scope, url, invoices, jobs: Array.from({ length }, (_, n) => ({ n })) }
  }
  const [small, usual, large, batches] = [backlog(0.25), backlog(1), backlog(2), backlog(8)]
  const boss = { localConcurrency: concurrency, pollingIntervalSeconds: 0.5, burstWhenBatchFull: true }
  const localQueue = { localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 }
  return await measure(
    [
      scope.use(bareSide(url, invoices, usual.jobs.length)),
      busSide('LiteBus, defaults', usual, invoiceHandler()),
      busSide('LiteBus, shared commits', large, { ...invoiceHandler(), maxPerCommit: 20 }),
      busSide('LiteBus, batch handler', batches, invoiceBatchHandler()),
      // `bench:against` pairs the sides of two checkouts by position, so add new ones last.
      busSide('LiteBus, plain handler', large, plainHandler(large)),
      await bossSide('pg-boss, single jobs', small, { ...boss, batchSize: 1, burstWhenReadyExceeds: 1 }),
      await bossSide('pg-boss, batches of 100', batches, { ...boss, batchSize: 100 }),
      await graphileSide('graphile-worker, defaults', small, {}),
      await graphileSide('graphile-worker, 8 workers', large, {
        ...localQueue,
        concurrentJobs: concurrency,
        maxPoolSize: 10,
      }),
      await graphileSide('graphile-worker, 24 workers', large, {
        ...localQueue,
        concurrentJobs: 24,
        maxPoolSize: 25,
      }),
      bullSide('BullMQ', small),
    ],
    context,
  )
}

function plainHandler({ scope, url }: Round): AnyMessageHandler<PostgresTransaction> {
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  return defineHandler({
    contract: invoiceDue,
    async handle({ n }) {
      await pool.query(insertOne, [n])
    },
  })
}

function busSide(
  name: string,
  { url, invoices, jobs }: Round,
  handler: AnyMessageHandler<PostgresTransaction>,
): Side {
  const open = () => createBus({ storage: postgresStorage({ connection: url }), handlers: [handler] })
  let bus: ReturnType<typeof open> | undefined
  return {
    name,
    async prepare() {
      await invoices.clear()
      bus = open()
      await bus.storage.schema?.migrate()
      const inbox = createInbox({ store: bus.storage.inbox, contracts: [invoiceDue] })
      for (let from = 0; from < jobs.length; from += 10_000)
        await inbox.acceptBatch(
          jobs.slice(from, from + 10_000).map((message) => ({ contract: invoiceDue, message })),
        )
    },
    async run() {
      await bus?.start()
      return invoices.untilCommitted(jobs.length)
    },
    end: async () => {
      await bus?.stop()
    },
  }
}

async function bossSide(
  name: string,
  { scope, url, invoices, jobs }: Round,
  options: WorkOptions,
): Promise<Side> {
  const settings = { connectionString: url, monitorIntervalSeconds: 1, queueCacheIntervalSeconds: 1 }
  const boss = scope.adopt(await new PgBoss(settings).start(), (started) => started.stop())
  await boss.createQueue(invoiceDue.name)
  return {
    name,
    async prepare() {
      await invoices.clear()
      await boss.insert(
        invoiceDue.name,
        jobs.map((data) => ({ data })),
      )
      if (options.batchSize !== 1) return
      // It fetches single jobs without a pause only once its cached statistics, which are renewed each second, show the backlog.
      await delay(1100)
      await boss.supervise(invoiceDue.name)
      await delay(1500)
    },
    async run() {
      await boss.work(
        invoiceDue.name,
        { ...options, transactional: true },
        async (batch: Job<{ n: number }>[], transaction: Db) => {
          await transaction.executeSql(insertMany, [batch.map(({ data }) => data.n)])
        },
      )
      return invoices.untilCommitted(jobs.length)
    },
    end: () => boss.offWork(invoiceDue.name, { wait: true }),
  }
}

async function graphileSide(
  name: string,
  { scope, url, invoices, jobs }: Round,
  worker: object,
): Promise<Side> {
  const settings = { connectionString: url, logger: new Logger(() => () => undefined) }
  const utils = scope.adopt(await makeWorkerUtils(settings), (open) => open.release())
  await utils.migrate()
  let runner: Runner | undefined
  return {
    name,
    async prepare() {
      await invoices.clear()
      await utils.addJobs(jobs.map((payload) => ({ identifier: 'invoice', payload })))
    },
    async run() {
      runner = await run({
        ...settings,
        noHandleSignals: true,
        preset: { worker },
        taskList: {
          invoice: async (job, helpers) => {
            await helpers.query(insertOne, [(job as { n: number }).n])
          },
        },
      })
      return invoices.untilCommitted(jobs.length)
    },
    end: async () => runner?.stop(),
  }
}

function bullSide(name: string, { scope, url, invoices, jobs }: Round): Side {
  const connection = { connectionString: url, migrate: true }
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  let worker: { close(): Promise<void> } | undefined
  return {
    name,
    async prepare() {
      await invoices.clear()
      const queue = new Queue('invoice', { connection }, createPostgresBackend)
      await queue.addBulk(jobs.map((data) => ({ name: 'invoice', data })))
      await queue.close()
    },
    run() {
      const handle = async ({ data }: { readonly data: { readonly n: number } }): Promise<void> => {
        await pool.query(insertOne, [data.n])
      }
      worker = new Worker('invoice', handle, { connection, concurrency }, createPostgresBackend)
      return invoices.untilCommitted(jobs.length)
    },
    end: async () => worker?.close(),
  }
}
