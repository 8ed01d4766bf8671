import type pg from 'pg'
import { cpuMsOf } from '../harness/process-cpu.ts'
import { statOf } from '../harness/process-stat.ts'

/** What a server has done since it started. */
export type Totals = Readonly<Record<'cpuMs' | 'statements' | 'leases' | 'walBytes', number>>

/** Needs `pg_stat_statements`, and a server on this Linux machine. CPU time includes background and ended processes. */
export async function serverTotals(client: pg.Client): Promise<Totals> {
  const { rows } = await client.query<Omit<Totals, 'cpuMs'> & { pid: number }>(
    `select pg_backend_pid() as pid, sum(calls)::float8 as statements,
      coalesce(sum(calls) filter (where query like '%box\\_lease"(%'), 0)::float8 as leases,
      (pg_current_wal_insert_lsn() - '0/0')::float8 as "walBytes"
    from pg_stat_statements`,
  )
  const [row] = rows
  const server = row && statOf(row.pid)[3]
  if (row === undefined || server === undefined)
    throw new Error('expected the processes of PostgreSQL in /proc, found none: run this on Linux')
  return { ...row, cpuMs: cpuMsOf([Number(server)]) }
}
