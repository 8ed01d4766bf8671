import pg from 'pg'
import { statOf, ticksPerSecond } from '../harness/process-stat.ts'

/** The load on a database during some work. */
export interface Cost {
  /** Queries that this process has sent. */
  readonly statementsPerSecond: number
  /** CPU time of the database's client backends, divided by the elapsed time. */
  readonly cores: number
}

/** Measures the load on the database of `monitor` while `work` runs. Needs Linux and a server on this machine. */
export async function costOf(monitor: pg.Client, work: () => Promise<unknown>): Promise<Cost> {
  const before = await ticksByBackend(monitor)
  const startedAt = performance.now()
  const statements = await countStatements(work)
  const seconds = (performance.now() - startedAt) / 1000
  let ticks = 0
  for (const [pid, total] of await ticksByBackend(monitor)) ticks += total - (before.get(pid) ?? 0)
  return { statementsPerSecond: statements / seconds, cores: ticks / ticksPerSecond / seconds }
}

/** Counts in the driver, because a storage with default options opens its own pool and listener. */
async function countStatements(work: () => Promise<unknown>): Promise<number> {
  const driver: { query: (...values: never[]) => unknown } = pg.Client.prototype
  const { query } = driver
  let count = 0
  driver.query = function (...values) {
    count += 1
    return query.apply(this, values)
  }
  try {
    await work()
    return count
  } finally {
    driver.query = query
  }
}

async function ticksByBackend(monitor: pg.Client): Promise<Map<number, number>> {
  const { rows } = await monitor.query<{ pid: number }>(
    `select pid from pg_stat_activity
    where datname = current_database() and backend_type = 'client backend' and pid <> pg_backend_pid()`,
  )
  const ticks = new Map<number, number>()
  for (const { pid } of rows) {
    const fields = statOf(pid)
    // The process name is "postgres" or "postmaster". The two numbers are user time and system time.
    if (fields[1]?.startsWith('(post') === true) ticks.set(pid, Number(fields[13]) + Number(fields[14]))
  }
  if (ticks.size === 0)
    throw new Error(
      'expected the processes of PostgreSQL in /proc, found none: run it on this Linux machine, outside a container',
    )
  return ticks
}
