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

function grantsOf(source: string, object: string): string {
  return `do $litebus$ declare g record; begin
  for g in select a.grantee, a.privilege_type from ${source}
  loop
    execute format('grant %s on %s to %s', g.privilege_type, ${literal(object)},
      case when g.grantee = 0 then 'public' else g.grantee::regrole::text end);
  end loop;
end $litebus$`
}
