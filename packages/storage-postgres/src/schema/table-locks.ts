import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { manifestArguments, ownNames } from './manifest.ts'
import type { Migration } from './migration.ts'

/** A transaction that holds a lock on a table. */
export interface LockHolder {
  /** Its virtual transaction id. */
  readonly id: string
  /** Its connection, without the query, which may contain data. */
  readonly description: string
}

/** The qualified names of the tables that exist, of those that the migrations create. */
export async function readTables(
  run: Run,
  names: Names,
  migrations: readonly Migration[],
): Promise<readonly string[]> {
  const rows = await run(
    `select format('%I.%I', n.nspname, c.relname)
    from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
    where n.nspname = $1 and c.relkind in ('r', 'p') and ${ownNames} order by c.oid`,
    manifestArguments(names, migrations).slice(0, 3),
  )
  return rows.map(([table]) => String(table))
}

/** The other transactions that hold a lock on a table. */
export async function readHolders(run: Run, table: string): Promise<readonly LockHolder[]> {
  const rows = await run(
    `select distinct l.virtualtransaction, concat_ws(', ', coalesce('process ' || l.pid, 'a prepared transaction'),
      'application ' || nullif(a.application_name, ''), 'role ' || a.usename)
    from (${locksOn('$1::text')}) l left join pg_catalog.pg_stat_activity a on a.pid = l.pid`,
    [table],
  )
  return rows.map(([id, description]) => ({ id: String(id), description: String(description) }))
}

/** Locks all tables in the given order within `waitMs`. Otherwise locks none, and returns the one that was not available. */
export async function tryToLock(
  run: Run,
  tables: readonly string[],
  waitMs: number,
): Promise<string | undefined> {
  const block = `declare
    v_tables text[] := array[${tables.map(literal).join(', ')}]::text[];
    v_timeout text := current_setting('lock_timeout');
    v_table text;
    v_deadline timestamptz;
  begin
    -- This mode blocks no reads or writes, so it can wait until autovacuum gives way, after deadlock_timeout.
    perform set_config('lock_timeout', '2s', true);
    foreach v_table in array v_tables loop
      execute format('lock table %s in share update exclusive mode', v_table);
    end loop;
    v_deadline := clock_timestamp() + interval '${String(Math.ceil(waitMs))} milliseconds';
    foreach v_table in array v_tables loop
      -- To wait for a transaction that waits for this one would be a deadlock.
      perform from (${locksOn('v_table')}) l where pg_backend_pid() = any (pg_blocking_pids(l.pid));
      if found then raise lock_not_available; end if;
      perform set_config('lock_timeout', greatest(1, 1000 * extract(epoch from v_deadline - clock_timestamp()))::integer::text, true);
      execute format('lock table %s', v_table);
    end loop;
    perform set_config('lock_timeout', v_timeout, true);
  exception when lock_not_available or deadlock_detected then
    perform set_config('litebus.busy_table', v_table, true);
  end`
  await run(`do ${literal(block)}`, [])
  const [row] = await run("select nullif(current_setting('litebus.busy_table', true), '')", [])
  return row?.[0] ?? undefined
}

/** `offset 0` keeps the conditions of the outer query from being evaluated for every lock of the server. */
function locksOn(table: string): string {
  return `select pid, virtualtransaction from pg_catalog.pg_locks
    where relation = pg_catalog.to_regclass(${table}) and granted and mode <> 'SIReadLock' and pid is distinct from pg_backend_pid()
      and database = (select oid from pg_catalog.pg_database where datname = current_database()) offset 0`
}
