import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { eventually, postgres, startPostgresNode } from '../../../support/services/index.ts'

const timeoutMs = 240_000

/** Sends one job for each number. */
async function sendAll(scope: AsyncDisposableStack, connection: string, name: string, numbers: number[]) {
  const job = defineJob<number, number>({ name, version: 1 })
  const bus = scope.use(createBus({ storage: postgresStorage({ connection, logger }), sends: [job], logger }))
  await bus.start()
  const receipts = await bus.sendBatch(
    job,
    numbers.map((message) => ({ message })),
  )
  return {
    query: async (text: string) => (await bus.transaction((transaction) => transaction.query(text))).rows,
    outcomes: () => Promise.all(receipts.map(({ id }) => bus.jobOf(job, id).wait({ timeoutMs }))),
  }
}

test('200 jobs of five transactional steps have each effect once, through kills and a database restart', async () => {
  await using scope = new AsyncDisposableStack()
  const node = scope.use(await startPostgresNode())
  const { query, outcomes } = await sendAll(scope, node.url, 'five', [...Array(200).keys()])
  await query('create table effects (job int, step int)')
  const start = async () => scope.use(await startWorker('step-worker', { DATABASE_URL: node.url }))
  let worker = await start()
  for (const effects of [100, 250, 400, 550]) {
    await eventually(
      async () => {
        expect((await query('select from effects')).length).toBeGreaterThan(effects)
      },
      { expectation: 'more effects', timeoutMs },
    )
    if (effects === 550) await node.restart()
    else worker = await worker.kill().then(start)
  }
  expect(await outcomes()).toEqual(Array(200).fill({ state: 'succeeded', result: 15 }))
  expect(
    await query('select count(*)::int as rows, count(distinct (job, step))::int as steps from effects'),
  ).toEqual([{ rows: 1000, steps: 1000 }])
}, 300_000)

test('twenty parents of 1000 children each finish in the default group, in a heap of 256 MB', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase())
  const { outcomes } = await sendAll(scope, url, 'file', Array<number>(20).fill(1000))
  scope.use(await startWorker('step-worker', { DATABASE_URL: url, NODE_OPTIONS: '--max-old-space-size=256' }))
  expect(await outcomes()).toEqual(Array(20).fill({ state: 'succeeded', result: 1000 }))
}, 300_000)
