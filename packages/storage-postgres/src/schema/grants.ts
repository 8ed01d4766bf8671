import { literal } from './names.ts'

/** SQL that copies another table's grants to a new table. Runtime roles own nothing and need the grants immediately. */
export function grantLike(model: string, table: string): string {
  return grantsOf(
    `pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
    where c.oid = ${literal(model)}::regclass and a.grantee <> c.relowner`,
    table,
  )
}

/** The same for functions, each with the types of its arguments. */
export function grantFunctionLike(model: string, made: string): string {
  return grantsOf(
    `pg_catalog.pg_proc c, pg_catalog.aclexplode(c.proacl) a
    where c.oid = ${literal(model)}::regprocedure and a.grantee <> c.proowner`,
    `function ${made}`,
  )
}

/** Gives the new overloads of some functions the grants of their earlier ones. */
export function grantOverloadsAlike(functions: readonly string[]): string {
  return `do $litebus$ declare g record; begin
  for g in select distinct c.oid::regprocedure as signature, a.grantee
    from unnest(array[${functions.map(literal).join(', ')}]) u(name)
      join pg_catalog.pg_namespace n on n.nspname = (pg_catalog.parse_ident(u.name))[1]
      join pg_catalog.pg_proc c on c.pronamespace = n.oid and c.proname = (pg_catalog.parse_ident(u.name))[2]
      join pg_catalog.pg_proc e on e.pronamespace = n.oid and e.proname = c.proname and e.pronargs < c.pronargs,
      pg_catalog.aclexplode(e.proacl) a
    where a.grantee <> e.proowner
  loop
    execute format('grant execute on function %s to %s', g.signature,
      case when g.grantee = 0 then 'public' else g.grantee::regrole::text end);
  end loop;
end $litebus$`
}

function grantsOf(source: string, object: string): string {
  return `do $litebus$ declare g record; begin
  for g in select a.grantee, a.privilege_type from ${source}
  loop
    execute format('grant %s on %s to %s', g.privilege_type, ${literal(object)},
      case when g.grantee = 0 then 'public' else g.grantee::regrole::text end);
  end loop;
end $litebus$`
}
