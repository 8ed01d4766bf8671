/* DBOS starts workflows and children in the calling process, without a queue. Only the backlog passes through one. */
import { setTimeout as delay } from 'node:timers/promises'
import { DBOS, DBOSClient } from '@dbos-inc/dbos-sdk'
import pg from 'pg'
import { createInvoices, insertOne } from '../bus/one-insert.ts'
import { flows, range, type Calls, type Engine, type Flow } from './flows.ts'
import { Returns, untilTrue } from './progress.ts'

export async function openDbos(scope: AsyncDisposableStack, systemDatabaseUrl: string): Promise<Engine> {
  const pool = scope.adopt(new pg.Pool({ connectionString: systemDatabaseUrl }), (opened) => opened.end())
  const invoices = scope.use(await createInvoices(systemDatabaseUrl))
  const returns = new Returns()
  const child = DBOS.registerWorkflow((n: number) => Promise.resolve(n), { name: 'child' })
  const step: Calls['step'] = (name, work) => DBOS.runStep(() => Promise.resolve(work()), { name })
  const calls: Calls = {
    step,
    insert: (name, n) => step(name, () => pool.query(insertOne, [n]).then(() => undefined)),
    child: (_, n) => child(n),
    async children(numbers) {
      const handles = await Promise.all(numbers.map((n) => DBOS.startWorkflow(child)(n)))
      return Promise.all(handles.map((handle) => handle.getResult()))
    },
    receive: () => DBOS.recv('go', 600),
  }
  const workflow = DBOS.registerWorkflow(
    async (flow: Flow, n: number) => {
      await flows[flow](n, calls)
      returns.count += 1
      return n
    },
    { name: 'flow' },
  )
  DBOS.setConfig({ name: 'benchmark', systemDatabaseUrl, enableOTLP: false, logLevel: 'warn' })
  await DBOS.launch()
  scope.defer(() => DBOS.shutdown({ workflowCompletionTimeoutMS: 10_000 }))
  const queue = await DBOS.registerQueue('backlog')
  const client = scope.adopt(await DBOSClient.create({ systemDatabaseUrl }), (opened) => opened.destroy())
  let isPollingFast = false
  return {
    name: 'DBOS',
    start: async (flow, n) => (await DBOS.startWorkflow(workflow)(flow, n)).workflowID,
    async run(flow, n) {
      await workflow(flow, n)
    },
    async enqueue(count) {
      // With the default of a second, the case would measure the pause before the first poll. DBOS reads the setting once a second.
      await queue.setMinPollingIntervalMs(50)
      isPollingFast = true
      const isRead = delay(2100)
      const transaction = await pool.connect()
      await transaction.query('begin')
      for (const n of range(count))
        await client.enqueueInTransaction(
          transaction,
          { queueName: 'backlog', workflowName: 'flow' },
          'steps3',
          n,
        )
      await isRead
      return async () => {
        await transaction.query('commit')
        transaction.release()
      }
    },
    signal: (id) => DBOS.send(id, {}, 'go'),
    async untilWaiting(ids) {
      const recorded = `select count(*) from dbos.operation_outputs where workflow_uuid = any ('{${ids.join()}}')`
      await untilTrue(pool, `(${recorded}) >= ${String(ids.length)}`)
      // DBOS records nothing once it listens.
      await delay(50)
    },
    async untilEnded(count) {
      await returns.reach(count)
      await untilTrue(pool, "not exists (select from dbos.workflow_status where status = 'PENDING')")
    },
    async clear() {
      await invoices.clear()
      if (isPollingFast) await queue.setMinPollingIntervalMs(1000)
      isPollingFast = false
    },
  }
}
