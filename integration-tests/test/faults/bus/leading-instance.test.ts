import { expect, test } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '@litebus/storage-postgres'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()

test('work continues when the most active instance is frozen, and the next one killed', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  await pool.query('create table handled (n serial, instance int)')
  const workers = await Promise.all(
    ['0', '1', '2'].map(async (INSTANCE) =>
      scope.use(await startWorker('fleet-worker', { DATABASE_URL: url, INSTANCE })),
    ),
  )
  const { inbox } = scope.use(postgresStorage({ connection: url }))
  let handledBy: number[] = []
  const runJob = async (): Promise<void> => {
    await inbox.append([{ id: uuidV7(), contractName: 'job', contractVersion: 1, body: Buffer.from('{}') }])
    await eventually(
      async () => {
        const { rows } = await pool.query<{ instance: number }>('select instance from handled order by n')
        expect(rows).toHaveLength(handledBy.length + 1)
        handledBy = rows.map(({ instance }) => instance)
      },
      { expectation: 'the job to be handled', intervalMs: 40 },
    )
  }

  for (const fault of ['freeze', 'kill'] as const) {
    // A stall ends the lead, and work must continue then too. `fleet-polling.test.ts` tests the lead on a manual clock.
    for (let job = 0; job < 15; job += 1) await runJob()
    const leader = handledBy.at(-1) ?? -1
    await workers[leader]?.[fault]()
    // A lease that was under way would hold the job until it is recovered, which other tests cover.
    await eventually(
      async () => {
        const { rows } = await pool.query(
          `select from pg_stat_activity where datname = current_database() and state = 'active' and application_name = 'litebus'`,
        )
        expect(rows).toEqual([])
      },
      { expectation: 'the statements of the instance to end' },
    )
    await runJob()
    expect(handledBy.at(-1)).not.toBe(leader)
  }
}, 240_000)
