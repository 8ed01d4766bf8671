import { createBus } from '@litebus/bus'
import { defineHandler, type AnyMessageHandler } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { Logger, makeWorkerUtils, run, type Runner } from 'graphile-worker'
import pg from 'pg'
import { PgBoss, type Db, type Job } from 'pg-boss'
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

/** Runs the one-insert job without a broker. The plain handler and graphile-worker complete a job apart from its insert. */
export async function compareOneInsertJobs(context: BenchmarkContext): Promise<Measured[]> {
  await using scope = new AsyncDisposableStack()
  const url = await context.createDatabase()
  const jobs = Array.from({ length: Number(context.options['messages'] ?? 6000) }, (_, n) => ({ n }))
  const round: Round = { scope, url, invoices: scope.use(await createInvoices(url)), jobs }
  const tuned = { localConcurrency: 8, batchSize: 100, burstWhenBatchFull: true, pollingIntervalSeconds: 0.5 }
  return await measure(
    [
      scope.use(bareSide(url, round.invoices, jobs.length)),
      busSide('LiteBus, defaults', round, invoiceHandler()),
      busSide('LiteBus, shared commits', round, { ...invoiceHandler(), maxPerCommit: 20 }),
      busSide('LiteBus, batch handler', round, invoiceBatchHandler()),
      // `bench:against` pairs the sides of two checkouts by position, so add new ones last.
      busSide('LiteBus, plain handler', round, plainHandler(round)),
      // With defaults it fetches one job every two seconds.
      await bossSide('pg-boss, defaults', { ...round, jobs: jobs.slice(0, 3) }, {}),
      await bossSide('pg-boss, batches of 100', round, tuned),
      await graphileSide('graphile-worker, defaults', { ...round, jobs: jobs.slice(0, 1000) }, {}),
      await graphileSide('graphile-worker, tuned', round, {
        concurrentJobs: 24,
        maxPoolSize: 25,
        localQueue: { size: 500 },
        completeJobBatchDelay: 0,
        failJobBatchDelay: 0,
      }),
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
      await createInbox({ store: bus.storage.inbox, contracts: [invoiceDue] }).acceptBatch(
        jobs.map((message) => ({ contract: invoiceDue, message })),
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

async function bossSide(name: string, { scope, url, invoices, jobs }: Round, options: object): Promise<Side> {
  const boss = scope.adopt(await new PgBoss(url).start(), (started) => started.stop())
  await boss.createQueue(invoiceDue.name)
  return {
    name,
    async prepare() {
      await invoices.clear()
      await boss.insert(
        invoiceDue.name,
        jobs.map((data) => ({ data })),
      )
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
