/*
 * An online move waits only for the WAL that has been written, so it could miss an asynchronous commit. A transaction can
 * change `synchronous_commit` until it ends, so the first row that it writes queues a trigger for the time of the commit.
 */
import type { PartitionNames } from './names.ts'

const setting = `'litebus.flush_queued'`
const isQueued = `current_setting(${setting}, true) is not distinct from 'yes'`

/**
 * For a trigger before each write, since the transaction may have made all constraints immediate. Citus appends the id of a
 * shard to the names of its table and triggers, so a trigger that is named after its table also has the name of the shard.
 */
export const deferFlush: string = `if not (${isQueued}) then
    execute format('set constraints %I.%I deferred', tg_table_schema, tg_table_name);
  end if;`

/** The function of {@link flushTriggers}. */
export function flushFunction({ schema }: PartitionNames): string {
  return `create function ${schema}.citus_flush() returns trigger language plpgsql as $litebus$
begin
  if current_setting('synchronous_commit') = 'off' then set local synchronous_commit = local; end if;
  perform set_config(${setting}, '', true);
  return null;
end $litebus$`
}

/** The triggers that make each write to the given tables commit synchronously. */
export function flushTriggers({ schema }: PartitionNames, tables: readonly string[]): readonly string[] {
  // The condition can call only built-in functions: on a new node, Citus may create others after the table.
  return tables.map(
    (table) => `create constraint trigger "${table}" after insert or update or delete on ${schema}."${table}"
      initially deferred for each row
      when (case when ${isQueued} then false else set_config(${setting}, 'yes', true) = 'yes' end)
      execute function ${schema}.citus_flush()`,
  )
}
