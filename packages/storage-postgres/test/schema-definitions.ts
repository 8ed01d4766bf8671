import { createHash } from 'node:crypto'
import pg from 'pg'

const definitions = `
with relation as (select * from pg_class where relnamespace = 'litebus'::regnamespace), object (kind, owner, name, text) as (
  select 'sequence', null::text, c.relname::text, format('CREATE SEQUENCE %s MINVALUE %s START %s CACHE %s', c.oid::regclass, s.seqmin, s.seqstart, s.seqcache)
  from relation c join pg_sequence s on s.seqrelid = c.oid
  union all
  select 'table', c.relname, c.relname, format(E'CREATE %sTABLE %s (\\n  %s\\n)%s',
    case when c.relpersistence = 'u' then 'UNLOGGED ' end, c.oid::regclass,
    array_to_string(array(
      select concat_ws(' ', a.attname, format_type(a.atttypid, a.atttypmod),
        (select 'COLLATE ' || quote_ident(o.collname) from pg_collation o where o.oid = a.attcollation and o.collname <> 'default'),
        case when a.attnotnull then 'NOT NULL' end, 'DEFAULT ' || pg_get_expr(d.adbin, d.adrelid),
        case when a.attidentity = 'a' then 'GENERATED ALWAYS AS IDENTITY' end)
      from pg_attribute a left join pg_attrdef d on d.adrelid = c.oid and d.adnum = a.attnum
      where a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped order by a.attnum
    ) || array(
      select pg_get_constraintdef(k.oid) from pg_constraint k where k.conrelid = c.oid and k.contype not in ('n', 't') order by k.conname
    ), E',\\n  '), ' WITH (' || array_to_string(c.reloptions, ', ') || ')')
  from relation c where c.relkind = 'r'
  union all
  select 'index', t.relname, c.relname, pg_get_indexdef(c.oid)
  from relation c join pg_index x on x.indexrelid = c.oid join relation t on t.oid = x.indrelid where not x.indisprimary
  union all
  select 'trigger', c.relname, p.proname, pg_get_triggerdef(t.oid)
    || case when t.tgenabled = 'D' then format(E';\\nALTER TABLE %s DISABLE TRIGGER %s', c.oid::regclass, t.tgname) else '' end
  from relation c join pg_trigger t on t.tgrelid = c.oid join pg_proc p on p.oid = t.tgfoid where not t.tgisinternal
  union all
  select 'function', null, p.proname || '/' || p.pronargs, rtrim(pg_get_functiondef(p.oid), E'\\n')
  from pg_proc p where p.pronamespace = 'litebus'::regnamespace
)
select * from object order by kind <> 'table', kind, name, text`

export interface Definition {
  kind: string
  owner: string | null
  name: string
  text: string
}

/** The objects of the schema `litebus`, as the server defines them. */
export async function readDefinitions(url: string): Promise<readonly Definition[]> {
  const pool = new pg.Pool({ connectionString: url, options: '-c search_path=' })
  return (await pool.query<Definition>(definitions).finally(() => pool.end())).rows
}

/** Identifies a schema, whatever statements have built it. */
export function checksumOf(objects: readonly Definition[]): string {
  return createHash('sha256')
    .update(
      objects
        .map(({ text }) => text)
        .toSorted()
        .join('\n'),
    )
    .digest('hex')
}
