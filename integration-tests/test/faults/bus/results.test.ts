import { expect, test } from '@jest/globals'
import { createBus, jobOf, sendBatch } from '@litebus/bus'
import { defineJob, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()
const double = defineJob<number, number>({ name: 'double', version: 1 })

test('one of three processes is killed: each caller gets its outcome, and each failure one reaction', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const workers = await Promise.all(
    [1, 2, 3].map(async () => scope.use(await startWorker('result-worker', { DATABASE_URL: url }))),
  )
  const bus = scope.use(
    createBus({ storage: postgresStorage({ connection: url }), sends: [double], logger: silentLogger }),
  )
  const query = (text: string) => bus.transaction((transaction) => transaction.query(text))
  await query('create table effects (n int, outcome text)')

  const receipts = await sendBatch(
    bus,
    double,
    Array.from({ length: 300 }, (_, message) => ({ message })),
  )
  const outcomes = await Promise.all(
    receipts.map(async ({ id }, n) => {
      const ended = await jobOf(bus, double, id).wait({ timeoutMs: 120_000 })
      if (ended.state === 'failed') return { n, outcome: ended.failure.code }
      return { n, outcome: ended.state === 'succeeded' ? String(ended.result) : ended.state }
    }),
  )

  expect(outcomes[150]?.outcome).toBe('LEASE_EXPIRED')
  expect(await Promise.race(workers.map(({ ended }) => ended))).toBe('SIGKILL')
  await eventually(
    async () => {
      expect(await bus.storage.inbox.statusCounts()).toMatchObject({
        awaiting: 0,
        leased: 0,
        retryScheduled: 0,
      })
    },
    { expectation: 'all reactions to end', timeoutMs: 120_000 },
  )
  expect((await query('select n, outcome from effects order by n')).rows).toEqual(outcomes)
}, 300_000)
