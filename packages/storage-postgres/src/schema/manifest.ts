import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { enqueueTypes } from './current/enqueue.ts'
import type { Migration } from './migration.ts'

/**
 * Reads the definition of every object that the given migrations created from the catalog, by name. The result is
 * stored with the last of them, so that a later validation can detect any drift.
 */
export async function readManifest(
  run: Run,
  names: Names,
  migrations: readonly Pick<Migration, 'relations' | 'functions'>[],
): Promise<ReadonlyMap<string, string>> {
  const rows = await run(manifestSql, manifestArguments(names, migrations))
  return new Map(rows.map(([name, definition]) => [String(name), String(definition)]))
}

/**
 * The statement that stores the manifests that are missing, or all of them. Each version has its own, since a package
 * validates only the objects that it knows. It has no parameters, so it can be printed.
 */
export function storeManifestsSql(
  names: Names,
  migrations: readonly Migration[],
  which: 'all' | 'missing',
): string {
  const versions = migrations.map(({ version }, index) => {
    const patterns = manifestArguments(names, migrations.slice(0, index + 1)).slice(2)
    return `(${String(version)}, ${patterns.map(literal).join(', ')})`
  })
  const query = withValues(manifestSql, [
    literal(names.schemaName),
    literal(names.prefix),
    'v.relations',
    'v.functions',
  ])
  return `update ${names.migration} r set manifest = (
select pg_catalog.json_object_agg(m.name, m.definition)::text from (${query}) m(name, definition)
) from (values
  ${versions.join(',\n  ')}
) v(version, relations, functions) where r.version = v.version${which === 'all' ? '' : ' and r.manifest is null'}`
}

/** Replaces the parameters of a query by the {@link manifestArguments}. */
export function withManifestArguments(query: string, names: Names, migrations: readonly Migration[]): string {
  return withValues(query, manifestArguments(names, migrations).map(literal))
}

function withValues(query: string, values: readonly string[]): string {
  return query.replace(/\$(\d)/gu, (_, position) => values[Number(position) - 1] ?? '')
}

/** Schema, table prefix, and the patterns of the unprefixed names of relations and functions. */
export function manifestArguments(
  names: Names,
  migrations: readonly Pick<Migration, 'relations' | 'functions'>[],
): readonly string[] {
  const patternOf = (kind: 'relations' | 'functions'): string =>
    `^(${migrations.flatMap((migration) => migration[kind] ?? []).join('|')})$`
  return [names.schemaName, names.prefix, patternOf('relations'), patternOf('functions')]
}

/** Whether a relation `c` has one of the names in {@link manifestArguments}. */
export const ownNames = 'left(c.relname, length($2)) = $2 and substr(c.relname, length($2) + 1) ~ $3'

/** The same for a function `p`. The application may have an `enqueue` of its own. */
const ownFunctionNames = `left(p.proname, length($2)) = $2 and substr(p.proname, length($2) + 1) ~ $4
  and (p.proname not like '%enqueue' or pg_catalog.oidvectortypes(p.proargtypes) = '${enqueueTypes}')`

/** The `from` and `where` clauses that select those functions. */
export const ownFunctions: string = `from pg_catalog.pg_proc p join pg_catalog.pg_namespace n on n.oid = p.pronamespace
where n.nspname = $1 and ${ownFunctionNames}`

/** The name of a function `p` in a manifest. */
export const functionName = `'function ' || p.proname || '(' || pg_catalog.pg_get_function_identity_arguments(p.oid) || ')'`

const manifestSql = `
with own as (
  select c.* from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
  where n.nspname = $1 and c.relkind in ('r', 'p', 'S') and ${ownNames}
)
select 'table ' || c.relname, c.relpersistence::text || ' ' || coalesce(array_to_string(c.reloptions, ', '), '')
from own c where c.relkind <> 'S'
union all
select 'sequence ' || c.relname, s.seqincrement || ' cache ' || s.seqcache || case when s.seqcycle then ' cycle' else '' end
from own c join pg_catalog.pg_sequence s on s.seqrelid = c.oid
union all
select 'column ' || c.relname || '.' || a.attname, pg_catalog.format_type(a.atttypid, a.atttypmod)
  || case when a.attnotnull then ' not null' else '' end
  || coalesce(' default ' || pg_catalog.pg_get_expr(d.adbin, d.adrelid), '')
  || coalesce(' collate ' || (select o.collname from pg_catalog.pg_collation o
    where o.oid = a.attcollation and o.collname <> 'default'), '')
from own c join pg_catalog.pg_attribute a on a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped
  left join pg_catalog.pg_attrdef d on d.adrelid = c.oid and d.adnum = a.attnum
where c.relkind <> 'S'
union all
select 'index ' || i.relname, pg_catalog.pg_get_indexdef(x.indexrelid)
  || case when x.indisvalid then '' else ' (invalid)' end
from own c join pg_catalog.pg_index x on x.indrelid = c.oid join pg_catalog.pg_class i on i.oid = x.indexrelid
union all
select 'constraint ' || c.relname || '.' || k.conname, pg_catalog.pg_get_constraintdef(k.oid)
from own c join pg_catalog.pg_constraint k on k.conrelid = c.oid where k.contype <> 'n'
union all
select 'trigger ' || c.relname || '.' || t.tgname, pg_catalog.pg_get_triggerdef(t.oid)
from own c join pg_catalog.pg_trigger t on t.tgrelid = c.oid where not t.tgisinternal
union all
select ${functionName},
  md5(p.prosrc || coalesce(array_to_string(p.proconfig, ','), ''))
${ownFunctions}
order by 1`
