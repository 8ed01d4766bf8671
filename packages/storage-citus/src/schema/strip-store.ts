import { quote, type Run } from '@litebus/storage-postgres/internal'
import { nodeRelation, schemaOfPartition, type Partition } from './names.ts'

/** What is left of an ordinary store, and how to restore the rest. */
export interface StrippedStore {
  /** The durable tables. */
  readonly tables: readonly string[]
  /** The statements that create their triggers. */
  readonly triggers: readonly string[]
  /** For each sequence and unlogged table, the statements that set it up on a node. */
  readonly nodeRelations: ReadonlyMap<string, string>
}

const relationsSql = `select c.relname::text,
    case when c.relkind = 'S' then 'sequence' when c.relpersistence = 'u' then 'unlogged' else 'durable' end,
    coalesce(
      (select format('minvalue %s start %s cache %s', s.seqmin, s.seqstart, s.seqcache) from pg_sequence s where s.seqrelid = c.oid),
      (select '(' || string_agg(concat_ws(' ', quote_ident(a.attname), format_type(a.atttypid, a.atttypmod),
          'collate ' || nullif(a.attcollation, 0)::regcollation, case when a.attnotnull then 'not null' end,
          'default ' || pg_get_expr(d.adbin, d.adrelid)), ', ' order by a.attnum)
        from pg_attribute a left join pg_attrdef d on d.adrelid = a.attrelid and d.adnum = a.attnum
        where a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped)
      || (select ', ' || pg_get_constraintdef(k.oid) || ')' from pg_constraint k where k.conrelid = c.oid and k.contype = 'p')
      || coalesce(' with (' || array_to_string(c.reloptions, ', ') || ')', ''))
  from pg_class c where c.relnamespace = $1::text::regnamespace and c.relkind in ('r', 'S') order by 1`

/** Reduces a newly installed store to the tables that Citus can move. */
export async function stripStore(run: Run, partition: Partition): Promise<StrippedStore> {
  const schema = quote(schemaOfPartition(partition.base, partition.name))
  const list = async (text: string): Promise<string[]> =>
    (await run(text, [schema])).map(([value]) => String(value))
  const relations = await run(relationsSql, [schema])
  const triggers =
    await list(`select pg_get_triggerdef(t.oid) from pg_trigger t join pg_class c on c.oid = t.tgrelid
    where c.relnamespace = $1::text::regnamespace and c.relpersistence = 'p' and not t.tgisinternal and t.tgname <> 'citus_mark'`)
  const functions = await list(
    'select oid::regprocedure::text from pg_proc where pronamespace = $1::text::regnamespace',
  )
  await run(
    `drop function ${functions.join(', ')} cascade; alter table ${schema}.redrive alter column id drop identity`,
    [],
  )
  const tables: string[] = []
  const nodeRelations = new Map<string, string>()
  for (const [name = '', kind, definition = ''] of relations.map((row) => row.map(String))) {
    if (kind === 'durable') {
      tables.push(name)
      continue
    }
    const own = nodeRelation(partition, name)
    await run(`drop ${kind === 'sequence' ? kind : 'table'} if exists ${schema}.${quote(name)}`, [])
    nodeRelations.set(
      name,
      kind === 'sequence'
        ? `create sequence if not exists ${own} ${definition};`
        : `create unlogged table if not exists ${own} ${definition}; delete from ${own};`,
    )
  }
  return { tables, triggers, nodeRelations }
}
