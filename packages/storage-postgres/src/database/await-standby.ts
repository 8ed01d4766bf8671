/*
 * Makes a call that has written nothing wait for the synchronous standby, as a write would.
 *
 * A repeated call finds the row of its first attempt, and reports success without a write. But PostgreSQL shows a row that
 * the standby lacks if the wait for the standby was interrupted, for example by a restart of the primary, or by a cancel
 * request. A failover would then lose a message that the repeated call has confirmed.
 *
 * So such a call adds a record to the write-ahead log (WAL), which makes its commit wait for the standby. The standby
 * receives the WAL in order, so it then has the row too. The record is an empty message for logical decoding, because
 * that needs no table, no lock and no privilege.
 */
import type { Run } from '../sql/statement.ts'

/** An SQL column for the query that finds the row. Pass its value to {@link awaitStandby}. */
export const hasStandbyColumn = `(current_setting('synchronous_standby_names') <> '')::text as has_standby`

/** An administrator may have revoked the function, and a refused call would abort the transaction. */
const mayEmitSql = `select bool_and(has_function_privilege(oid, 'execute'))::text from pg_catalog.pg_proc
  where proname = 'pg_logical_emit_message'`
const emitSql = `select pg_catalog.pg_logical_emit_message(true, 'litebus', ''::text)::text`

/**
 * Makes the commit of the transaction in which `run` works wait until the synchronous standby has every row that is
 * visible now. Sends nothing if the server has no such standby.
 */
export async function awaitStandby(run: Run, hasStandby: string | null | undefined): Promise<void> {
  if (hasStandby === 'true' && (await run(mayEmitSql, []))[0]?.[0] === 'true') await run(emitSql, [])
}
