/*
 * Makes a call that has written nothing wait for the synchronous standby, as a write would.
 *
 * A repeated call finds the work of its first attempt, and reports success without a write. But PostgreSQL shows a row that
 * the standby lacks if the wait for the standby was interrupted, for example by a restart of the primary, or by a cancel
 * request. A failover would then undo what the repeated call has confirmed.
 *
 * So such a call adds a record to the write-ahead log (WAL), which makes its commit wait for the standby. The standby
 * receives the WAL in order, so it then has the row too. The record is an empty logical message, because that needs no
 * table, no lock and no grant.
 *
 * Logical decoding must not show the message: Debezium, for example, would forward it to a topic that may not exist, and
 * stall. So the message is written in a subtransaction that is rolled back at once. The commit waits nevertheless, since the
 * server asks only whether the transaction has an id and has written any WAL (`RecordTransactionCommit` in `xact.c`).
 */
import type { Run } from './statement.ts'

/**
 * Is on in a transaction that has written its record. One record is enough, and more than 64 subtransactions would slow down
 * the queries on a standby.
 */
const setting = 'litebus.awaits_standby'

/** PostgreSQL 17 has added a parameter. The lookup by signature needs no right to read the catalog. */
const emitFunction = `coalesce(to_regprocedure('pg_catalog.pg_logical_emit_message(boolean, text, text, boolean)'),
  to_regprocedure('pg_catalog.pg_logical_emit_message(boolean, text, text)'))`

/**
 * An SQL column for the query that finds the work done. Pass its value to {@link awaitStandby}. It checks the rights first,
 * since an administrator may have revoked them, and a refused statement would abort the transaction.
 */
export const standbyColumn: string = `case
  when current_setting('synchronous_standby_names') = '' or current_setting('${setting}', true) = 'on' then null
  when pg_is_in_recovery() or not has_function_privilege(${emitFunction}, 'execute') then null
  when has_language_privilege('plpgsql', 'usage') then 'hidden' else 'visible' end as standby`

const emit = `pg_catalog.pg_logical_emit_message(true, 'litebus', ''::text)`
const hiddenWrite = `begin
  begin perform ${emit}; raise sqlstate 'LB009'; exception when sqlstate 'LB009' then null; end;
  perform set_config('${setting}', 'on', true);
end`

const writes = new Map<unknown, string>([
  // Some libraries take a dollar sign for a parameter, so the block is an ordinary string.
  ['hidden', `do '${hiddenWrite.replaceAll("'", "''")}'`],
  // Without PL/pgSQL, a single statement cannot roll back a part of itself.
  ['visible', `select ${emit}::text`],
])

/**
 * Makes the commit of the transaction in which `run` works wait until the synchronous standby has every row that is
 * visible now. `standby` is the value of {@link standbyColumn}. Sends nothing if the server has no such standby.
 */
export async function awaitStandby(run: Run, standby: string | null | undefined): Promise<void> {
  const write = writes.get(standby)
  if (write !== undefined) await run(write, [])
}

/** Like {@link awaitStandby}, in a transaction of its own, so that it resolves only once the standby has those rows. */
export async function awaitStandbyAlone(database: {
  read(operation: string, ...statement: Parameters<Run>): ReturnType<Run>
}): Promise<void> {
  const run: Run = (text, values) => database.read('wait for the synchronous standby', text, values)
  const [[standby] = []] = await database.read(
    'begin a change for an operator',
    `select ${standbyColumn}`,
    [],
  )
  await awaitStandby(run, standby)
}
