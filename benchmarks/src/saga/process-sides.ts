/* A process of three durable steps with one insert each, started by eight callers. Both sides have default options. */
import { randomUUID } from 'node:crypto'
import { DBOS } from '@dbos-inc/dbos-sdk'
import { createBus } from '@litebus/bus'
import { defineContract } from '@litebus/core'
import { defineSaga, type SagaContext } from '@litebus/saga'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { createInvoices, insertOne } from '../bus/one-insert.ts'
import type { Side } from '../harness/benchmark.ts'

const steps = 3

/** Each step sends the message of the next. */
export async function processSide(
  scope: AsyncDisposableStack,
  connection: string,
  processes: number,
): Promise<Side> {
  const next = defineContract<{ id: string; n: number }>({ name: 'next', version: 1 })
  const key = ({ id }: { id: string }): string => id
  const handle = async (
    message: { id: string; n: number },
    done: number,
    saga: SagaContext<never, PostgresTransaction>,
  ): Promise<number> => {
    await saga.transaction.query(insertOne, [message.n * steps + done])
    if (done + 1 === steps) saga.complete()
    else await saga.send(next, message)
    return done + 1
  }
  const saga = defineSaga<number, never, PostgresTransaction>({
    state: defineContract({ name: 'process', version: 1 }),
    steps: ({ start, on }) => [
      start(next, { key, handle: (message, context) => handle(message, 0, context) }),
      on(next, { key, handle }),
    ],
  })
  const bus = scope.use(createBus({ storage: postgresStorage({ connection }), sagas: [saga] }))
  await bus.start()
  return {
    name: 'LiteBus',
    ...(await roundsOf(scope, connection, processes, (n) => bus.send(next, { id: randomUUID(), n }))),
  }
}

/** Workflows start in the calling process, without a queue. An insert commits apart from its checkpoint. */
export async function dbosSide(
  scope: AsyncDisposableStack,
  connectionString: string,
  processes: number,
): Promise<Side> {
  const pool = scope.adopt(new pg.Pool({ connectionString }), (opened) => opened.end())
  const workflow = DBOS.registerWorkflow(
    async (n: number) => {
      for (let done = 0; done < steps; done++)
        await DBOS.runStep(() => pool.query(insertOne, [n * steps + done]).then(() => undefined), {
          name: 'insert',
        })
    },
    { name: 'process' },
  )
  DBOS.setConfig({
    name: 'benchmark',
    systemDatabaseUrl: connectionString,
    enableOTLP: false,
    logLevel: 'warn',
  })
  await DBOS.launch()
  scope.defer(() => DBOS.shutdown({ workflowCompletionTimeoutMS: 10_000 }))
  return {
    name: 'DBOS',
    ...(await roundsOf(scope, connectionString, processes, (n) => DBOS.startWorkflow(workflow)(n))),
  }
}

async function roundsOf(
  scope: AsyncDisposableStack,
  url: string,
  processes: number,
  start: (n: number) => Promise<unknown>,
): Promise<Omit<Side, 'name'>> {
  const invoices = scope.use(await createInvoices(url))
  return {
    prepare: () => invoices.clear(),
    async run() {
      let next = 0
      const call = async (): Promise<void> => {
        while (next < processes) await start(next++)
      }
      await Promise.all(Array.from({ length: 8 }, call))
      return (await invoices.untilCommitted(steps * processes)) / steps
    },
  }
}
