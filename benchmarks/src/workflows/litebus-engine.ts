import { createBus, defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { createInvoices, insertOne } from '../bus/one-insert.ts'
import { flows, range, type Engine } from './flows.ts'
import { Returns, untilTrue } from './progress.ts'

export async function openLiteBus(scope: AsyncDisposableStack, connection: string): Promise<Engine> {
  const pool = scope.adopt(new pg.Pool({ connectionString: connection }), (opened) => opened.end())
  const invoices = scope.use(await createInvoices(connection))
  const jobs = new Map<string, ReturnType<typeof defineJob<number, number>>>()
  const jobOf = (name: string) => {
    const job = jobs.get(name) ?? defineJob<number, number>({ name, version: 1 })
    jobs.set(name, job)
    return job
  }
  const go = defineContract<object>({ name: 'go', version: 1 })
  const storage = postgresStorage({ connection })
  const returns = new Returns()
  const workflows = Object.entries(flows).map(([name, flow]) =>
    defineWorkflow({
      contract: jobOf(name),
      storage,
      async handle(n, { step, transactionalStep, run, runAll, receive }) {
        await flow(n, {
          step,
          insert: (call, row) =>
            transactionalStep(call, async ({ transaction }) => {
              await transaction.query(insertOne, [row])
            }),
          child: (call, given) => run(call, jobOf('child'), given),
          children: (numbers) => runAll('children', jobOf('child'), numbers),
          receive: () => receive('go', go, { timeoutMs: 600_000 }),
        })
        returns.count += 1
        return n
      },
    }),
  )
  const child = defineHandler({ contract: jobOf('child'), handle: (n) => n })
  const bus = scope.use(createBus({ storage, handlers: [...workflows, child] }))
  await bus.start()
  const start: Engine['start'] = async (flow, n) => (await bus.send(jobOf(flow), n)).id
  return {
    name: 'LiteBus',
    start,
    async run(flow, n) {
      const { state } = await bus.jobOf(jobOf(flow), await start(flow, n)).wait({ timeoutMs: 120_000 })
      if (state !== 'succeeded') throw new Error(`expected a job to succeed, found the state ${state}`)
    },
    async enqueue(count) {
      const [written, released] = [Promise.withResolvers<undefined>(), Promise.withResolvers<undefined>()]
      const committed = bus.transaction(async () => {
        await bus.sendBatch(
          jobOf('steps3'),
          range(count).map((message) => ({ message })),
        )
        written.resolve(undefined)
        await released.promise
      })
      await Promise.race([written.promise, committed])
      return () => {
        released.resolve(undefined)
        return committed
      }
    },
    signal: (id) => bus.sendSignal(go, {}, { job: jobOf('signal'), id }),
    untilWaiting: (ids) =>
      untilTrue(
        pool,
        `(select count(*) from litebus.inbox_queue where lease_expires_at is null and due_at > now()) = ${String(ids.length)}`,
      ),
    async untilEnded(count) {
      await returns.reach(count)
      await untilTrue(pool, 'not exists (select from litebus.inbox_queue)')
    },
    clear: () => invoices.clear(),
  }
}
