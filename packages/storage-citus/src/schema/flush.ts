/*
 * An online move waits only for the WAL that has been written, so it could miss an asynchronous commit. A transaction can
 * change `synchronous_commit` until it ends, so the first row that it writes queues a trigger for the time of the commit.
 */
import { literal } from '@litebus/storage-postgres/internal'
import type { PartitionNames } from './names.ts'

const isQueued = `'litebus.flush_queued'`

/** The functions and triggers that make each write to the given tables commit synchronously. */
export function flushAtCommit(
  { schema, relation }: PartitionNames,
  tables: readonly string[],
): readonly string[] {
  return [
    `create function ${schema}.citus_flush() returns trigger language plpgsql as $litebus$
begin
  if current_setting('synchronous_commit') = 'off' then set local synchronous_commit = local; end if;
  perform set_config(${isQueued}, '', true);
  return null;
end $litebus$`,
    // The transaction may have made all constraints immediate.
    `create function ${schema}.citus_queue_flush(p_trigger text) returns boolean language plpgsql as $litebus$
begin
  execute 'set constraints ' || p_trigger || ' deferred';
  return set_config(${isQueued}, 'yes', true) = 'yes';
end $litebus$`,
    // Citus appends the id of a shard to the names of its table and triggers, so this trigger has the name of the shard.
    ...tables.map(
      (
        table,
      ) => `create constraint trigger "${table}" after insert or update or delete on ${schema}."${table}"
      initially deferred for each row
      when (case when current_setting(${isQueued}, true) = 'yes' then false
        else ${schema}.citus_queue_flush(${literal(relation(table))}) end)
      execute function ${schema}.citus_flush()`,
    ),
  ]
}
