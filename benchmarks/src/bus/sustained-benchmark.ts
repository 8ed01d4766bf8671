import pg from 'pg'
import type { Benchmark } from '../harness/benchmark.ts'
import { openChain } from './chain.ts'
import { createInvoices } from './one-insert.ts'

const load = 0.7
const retention = { retentionMs: 60_000, dedupRetentionMs: 120_000 }

/** Two services at a steady rate for `--minutes`, while retention deletes. */
export const sustainedBenchmark: Benchmark = {
  summary:
    'table size or median latency, whichever grew more, in the second / the last quarter of a steady run',
  bar: 0.83,
  broker: 'rabbitmq',
  async run({ createDatabase, brokerUrl, options, say }) {
    await using scope = new AsyncDisposableStack()
    const url = await createDatabase()
    const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 1 }), (own) => own.end())
    const invoices = scope.use(await createInvoices(url))
    // The backlog that warms up, and measures the bytes of table before retention begins.
    const messages = Number(options['messages'] ?? 10_000)
    const tuning = { worker: { retention }, relay: { retention } }
    const chain = await openChain(scope, {
      databaseUrl: url,
      brokerUrl: brokerUrl(),
      tuning,
      invoices,
      messages,
    })
    const empty = await bytesOf(pool)
    await chain.drainBacklog()
    const tableBytesPerMessage = Math.round(((await bytesOf(pool)).tables - empty.tables) / messages)
    const perSecond = Math.round(load * (await chain.liveRate()))
    const count = Math.ceil((perSecond * 60 * Number(options['minutes'] ?? 20)) / 4)
    const quarter = async () => {
      const before = await bytesOf(pool)
      const startedAt = performance.now()
      const [p50Ms = 0, p99Ms] = await chain.latency(perSecond, count)
      const after = await bytesOf(pool)
      const figures = {
        perSecond: Math.round((1000 * count) / (performance.now() - startedAt)),
        p50Ms,
        p99Ms,
        tablesMb: Math.round(after.tables / 1e6),
        walBytesPerMessage: Math.round((after.wal - before.wal) / count),
      }
      say(JSON.stringify(figures))
      return figures
    }
    const quarters = [await quarter(), await quarter(), await quarter(), await quarter()] as const
    const [, second, , last] = quarters
    return {
      ratio: Math.min(second.tablesMb / last.tablesMb, second.p50Ms / last.p50Ms),
      product: last.tablesMb,
      floor: second.tablesMb,
      unit: 'MB',
      runs: 1,
      details: { perSecond, tableBytesPerMessage, quarters },
    }
  },
}

/** The tables and indexes of both services, and all WAL that the server has written. */
async function bytesOf(pool: pg.Pool): Promise<{ readonly tables: number; readonly wal: number }> {
  const { rows } = await pool.query<{ tables: string; wal: string }>(
    `select sum(pg_total_relation_size(relid)) as tables, pg_current_wal_insert_lsn() - '0/0' as wal
    from pg_stat_user_tables where schemaname <> 'public'`,
  )
  return { tables: Number(rows[0]?.tables), wal: Number(rows[0]?.wal) }
}
