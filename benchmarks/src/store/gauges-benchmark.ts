import type { StatusCounts } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import type { Benchmark, BenchmarkContext } from '../harness/benchmark.ts'
import { median } from '../harness/measure.ts'

/** Small, and enough for queue and dead letters to be estimated as in the large one. */
const smallBacklog = 220_000
const callsPerRound = 10
const limitMs = 50

/** Milliseconds of the calls on one backlog, and what the last one answered. */
interface Timing {
  readonly rows: number
  readonly firstMs: number
  readonly medianMs: number
  /** Of those after the first. */
  readonly slowestMs: number
  readonly answer: StatusCounts | undefined
}

/** The queue gauges must cost the same however long the backlog is. */
export const gaugesBenchmark: Benchmark = {
  summary: `the query of the queue gauges with 220 000 rows / with 10 000 000, each call under ${String(limitMs)} ms`,
  bar: 0.5,
  async run(context) {
    const small = await timeGauges(context, smallBacklog)
    const large = await timeGauges(context, Number(context.options['messages'] ?? 10_000_000))
    return {
      ratio: small.medianMs / large.medianMs,
      product: large.medianMs,
      floor: small.medianMs,
      unit: 'ms',
      runs: context.rounds,
      details: { large, small, limitMs, isUnderLimit: Math.max(large.firstMs, large.slowestMs) < limitMs },
    }
  },
}

async function timeGauges(context: BenchmarkContext, rows: number): Promise<Timing> {
  const connection = await context.createDatabase()
  await using resources = new AsyncDisposableStack()
  const admin = new pg.Client({ connectionString: connection })
  await admin.connect()
  resources.defer(() => admin.end())
  await resources.use(postgresStorage({ connection, listen: false })).schema.migrate()
  context.say(`filling ${String(rows)} rows`)
  await fill(admin, rows)

  // The first call gets a connection that is open, and whose server process has nothing cached.
  const pool = new pg.Pool({ connectionString: connection, max: 1 })
  resources.defer(() => pool.end())
  await pool.query('select')
  const { inbox } = resources.use(postgresStorage({ pool, listen: false }))
  const times: number[] = []
  let answer: StatusCounts | undefined
  for (let call = 0; call < context.rounds * callsPerRound; call += 1) {
    await admin.query('delete from litebus.sleeper') // forgets the answer that is kept for ten seconds
    const startedAt = performance.now()
    answer = await inbox.queueStatistics()
    times.push(Math.round((performance.now() - startedAt) * 10) / 10)
  }
  return {
    rows,
    firstMs: times[0] ?? 0,
    medianMs: median(times),
    slowestMs: Math.max(...times.slice(1)),
    answer,
  }
}

/** The oldest tenth is completed. Of the others one in ten is delayed, one in eighteen parked, and the rest wait. */
async function fill(admin: pg.Client, rows: number): Promise<void> {
  const completed = String(Math.floor(rows / 10))
  const open = `generate_series(${completed} + 1, ${String(rows)}) n`
  const isParked = 'n % 18 = 0'
  const tables = {
    message: `(seq, created_at, contract_version, id, tenant, contract_name, body)
      select n, now() - interval '1 hour', 1, lpad(to_hex(n), 32, '0')::uuid, '', 'order-placed', '{}'
      from generate_series(1, ${String(rows)}) n`,
    done: `(seq, ended_at) select n, now() from generate_series(1, ${completed}) n`,
    queue: `(seq, due_at) select n, case when n % 10 = 1 then now() + interval '1 day' end
      from ${open} where not ${isParked}`,
    dead: `(seq, ended_at, attempts, blocks, lane, category, code, failures)
      select n, now(), 5, true, '0|customer-' || n, 'UNKNOWN', 'ERROR', '[]' from ${open} where ${isParked}`,
  }
  for (const [table, values] of Object.entries(tables)) {
    await admin.query(`insert into litebus.inbox_${table} ${values}`)
  }
  // What autovacuum would have done while such a backlog grew.
  await admin.query(
    'vacuum (analyze) litebus.inbox_queue, litebus.inbox_dead, litebus.inbox_message, litebus.inbox_done',
  )
  await admin.query('checkpoint')
}
