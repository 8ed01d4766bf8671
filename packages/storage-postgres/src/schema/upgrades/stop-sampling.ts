import { literal, type Names } from '../../sql/names.ts'
import { sampledColumns, type Columns } from '../current/content-statistics.ts'

/** The largest table whose indexes a migration rebuilds. */
const maxRebuiltBytes = 16 * 1024 * 1024

/**
 * Stops the sampling, and removes the samples. Before PostgreSQL 18, an owner can do that only by giving a column its type
 * again. This rewrites no rows, but rebuilds indexes and fails under a view; `doctor` reports what is left for these reasons.
 */
export function stopSampling(names: Names, columns: Columns): readonly string[] {
  const dependents = (catalog: string): string => `select d.objid from pg_catalog.pg_depend d
        where d.classid = 'pg_catalog.${catalog}'::regclass and d.refobjid = r.relation and d.refobjsubid = r.attnum`
  return [
    ...columns.map(([table, column]) => `alter table ${table} alter column ${column} set statistics 0`),
    `do $litebus$ declare r record; t record; v_restore text; begin
  for r in ${sampledColumns(names, columns)}
  loop
    if pg_catalog.has_table_privilege('pg_catalog.pg_statistic', 'delete') then
      delete from pg_catalog.pg_statistic where starelid = r.relation and staattnum = r.attnum;
    elsif current_setting('server_version_num')::integer >= 180000 then
      perform pg_catalog.pg_clear_attribute_stats(${literal(names.schemaName)}, c.relname::text, r.attname::text, false)
      from pg_catalog.pg_class c where c.oid = r.relation;
    elsif pg_catalog.pg_table_size(r.relation) <= ${String(maxRebuiltBytes)} or not exists (${dependents('pg_class')}) then
      begin
        v_restore := format('alter table %s alter column %2$I set storage %3$s, alter column %2$I set compression %4$s', r.relation, r.attname,
          case r.attstorage when 'p' then 'plain' when 'e' then 'external' when 'm' then 'main' else 'extended' end,
          case r.attcompression when 'p' then 'pglz' when 'l' then 'lz4' else 'default' end);
        for t in select g.oid, g.tgname from pg_catalog.pg_trigger g where g.tgname = 'saga_report' and g.oid in (${dependents('pg_trigger')})
        loop
          v_restore := v_restore || ';' || pg_catalog.pg_get_triggerdef(t.oid);
          execute format('drop trigger %I on %s', t.tgname, r.relation);
        end loop;
        execute format('alter table %s alter column %I type %s', r.relation, r.attname, r.type);
        execute v_restore;
      exception when feature_not_supported or internal_error then null;
      end;
    end if;
  end loop;
end $litebus$`,
  ]
}
