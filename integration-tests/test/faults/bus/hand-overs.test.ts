import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { postgres, until } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })

it.each([
  // A poll of the sender may have leased the row in the meantime.
  ['before the claim', [1, 2]],
  ['after the claim', [2]],
])(
  'runs a job that was committed without a notification, if its sender is killed %s',
  async (DIES, attempts) => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await server.migratedDatabase())
    const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
    await pool.query('create table orders (n int)')
    const sender = scope.use(await startWorker('hand-over-worker', { DATABASE_URL: url, DIES }))
    sender.goOn()
    expect(await sender.ended).toBe('SIGKILL')

    const runs: { n: number; attempt: number }[] = []
    const handlers = [
      defineHandler({ contract: job, handle: (n, { attempt }) => void runs.push({ n, attempt }) }),
    ]
    const bus = scope.use(
      createBus({ storage: postgresStorage({ connection: url, logger }), handlers, logger }),
    )
    await bus.send(job, -1, { orderingKey: 'key' })
    await bus.start()
    await until(() => runs.length === 2, { timeoutMs: 120_000 })
    const { rows } = await pool.query<{ n: number }>('select max(n) as n from orders')
    expect(runs).toEqual([
      { n: rows[0]?.n, attempt: expect.any(Number) },
      { n: -1, attempt: 1 },
    ])
    expect(attempts).toContain(runs[0]?.attempt)
  },
  240_000,
)
