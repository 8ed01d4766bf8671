import { literal, type Names } from '../../sql/names.ts'

const asOwner = 'language plpgsql volatile security definer set search_path = pg_catalog, pg_temp'

/** Keeps Citus from managing the tables that the transaction creates. Without Citus, the settings have no effect. */
export const keepTablesLocal = `do $litebus$ begin
  perform pg_catalog.set_config('citus.enable_schema_based_sharding', 'off', true);
  perform pg_catalog.set_config('citus.use_citus_managed_tables', 'off', true);
end $litebus$`

/** True if Citus manages the marker table. */
export function isMarkerManaged({ citusMarker }: Names): string {
  return `exists (select from pg_catalog.pg_dist_partition p where p.logicalrelid = ${literal(citusMarker)}::regclass)`
}

/** Selects the tables whose trigger is disabled. */
export function unmarkedTables(names: Names): string {
  return `select t.tgrelid::regclass from pg_catalog.pg_trigger t
    where t.tgfoid = ${literal(`${names.fn('citus_mark')}()`)}::regprocedure and t.tgenabled = 'D'`
}

/**
 * Citus does not count a plain table as a participant of a transaction: it commits a single worker first, and the
 * coordinator afterwards. Any write to a local table that it manages, here an empty one, makes it use two-phase commit.
 *
 * Triggers make that write, so it covers every driver and release. They stay disabled until Citus is found, and
 * enabling them does not change the manifest.
 */
export function citusFunctions(names: Names): readonly string[] {
  return [
    `create or replace function ${names.fn('citus_mark')}() returns trigger
${asOwner}
as $litebus$
begin
  delete from ${names.citusMarker};
  return null;
end $litebus$`,
    prepareFunction(names),
  ]
}

/**
 * Takes one step, or returns false if none is left. A step locks one table, so it cannot deadlock with the application,
 * and waits long enough for autovacuum to give way.
 */
function prepareFunction(names: Names): string {
  return `create or replace function ${names.fn('citus_prepare')}() returns boolean
${asOwner} set lock_timeout = '2s'
as $litebus$
declare
  v_table regclass;
begin
  perform pg_advisory_xact_lock(${literal(names.migrationLock)}::bigint);
  if not ${isMarkerManaged(names)} then
    perform citus_add_local_table_to_metadata(${literal(names.citusMarker)});
    return true;
  end if;
  v_table := (${unmarkedTables(names)} limit 1);
  if v_table is null then return false; end if;
  execute format('alter table %s enable trigger citus_mark', v_table);
  return true;
end $litebus$`
}
