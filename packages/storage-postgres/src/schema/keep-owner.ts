import { literal, type Names } from '../sql/names.ts'
import { ownFunctions, ownNames, withManifestArguments } from './manifest.ts'
import type { Migration } from './migration.ts'

/**
 * SQL that gives the objects which the current role has created to the owner of the installation. Otherwise an upgrade by an
 * administrator would lock that owner out, and `security definer` functions would run as the administrator. A role that
 * cannot create objects in the schema cannot be made their owner, except by a superuser, and gets all privileges instead.
 */
export function keepOwnerSql(names: Names, migrations: readonly Migration[]): string {
  return `do $litebus$
declare
  v_owner name := (select pg_catalog.pg_get_userbyid(relowner) from pg_catalog.pg_class where oid = ${literal(names.migration)}::regclass);
  v_object text;
begin
  if v_owner = current_user then return; end if;
  for v_object in ${withManifestArguments(objectsOfCurrentRole, names, migrations)}
  loop
    begin
      execute format('alter %s owner to %I', v_object, v_owner);
    exception when insufficient_privilege then
      execute format('grant all on %s to %I', v_object, v_owner);
    end;
  end loop;
end $litebus$`
}

const objectsOfCurrentRole = `
    select case when c.relkind = 'S' then 'sequence ' else 'table ' end || c.oid::regclass::text
    from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
    where n.nspname = $1 and c.relkind in ('r', 'p', 'S') and ${ownNames}
      and pg_catalog.pg_get_userbyid(c.relowner) = current_user
    union all
    select 'function ' || p.oid::regprocedure::text
    ${ownFunctions}
      and pg_catalog.pg_get_userbyid(p.proowner) = current_user`
