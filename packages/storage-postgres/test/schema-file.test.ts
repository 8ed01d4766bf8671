import { readFile, writeFile } from 'node:fs/promises'
import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../src/index.ts'
import { databaseUrl, dropSchema } from './postgres-fixture.ts'

const file = new URL('../schema.sql', import.meta.url)

const header = `-- The schema after all migrations, for reading and review. To install it, use migrate() or installationSql().
-- Each inbox_* object has an equivalent outbox_* object, which is not listed.
-- Generated: run test/schema-file.test.ts with LITEBUS_UPDATE_SCHEMA=1.`

const definitions = `
with relation as (select * from pg_class where relnamespace = 'litebus'::regnamespace), object as (
  select 1 as section, c.relname as name, format('CREATE SEQUENCE %s START %s CACHE %s', c.oid::regclass, s.seqstart, s.seqcache) as text
  from relation c join pg_sequence s on s.seqrelid = c.oid
  union all
  select 2, c.relname, format(E'CREATE %sTABLE %s (\\n  %s\\n)%s',
    case when c.relpersistence = 'u' then 'UNLOGGED ' end, c.oid::regclass,
    array_to_string(array(
      select concat_ws(' ', a.attname, format_type(a.atttypid, a.atttypmod),
        (select 'COLLATE ' || quote_ident(o.collname) from pg_collation o where o.oid = a.attcollation and o.collname <> 'default'),
        case when a.attnotnull then 'NOT NULL' end, 'DEFAULT ' || pg_get_expr(d.adbin, d.adrelid),
        case when a.attidentity = 'a' then 'GENERATED ALWAYS AS IDENTITY' end)
      from pg_attribute a left join pg_attrdef d on d.adrelid = c.oid and d.adnum = a.attnum
      where a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped order by a.attnum
    ) || array(
      select pg_get_constraintdef(k.oid) from pg_constraint k where k.conrelid = c.oid and k.contype <> 'n' order by k.conname
    ), E',\\n  '), ' WITH (' || array_to_string(c.reloptions, ', ') || ')')
  from relation c where c.relkind = 'r'
  union all
  select 2, c.relname, pg_get_indexdef(c.oid) from relation c join pg_index x on x.indexrelid = c.oid where not x.indisprimary
  union all
  select 3, p.proname, rtrim(pg_get_functiondef(p.oid), E'\\n') from pg_proc p where p.pronamespace = 'litebus'::regnamespace
)
select text from object where name !~ '^outbox_' order by section, name, text`

it('schema.sql shows the schema that the migrations install', async () => {
  await using scope = new AsyncDisposableStack()
  scope.defer(() => dropSchema('litebus'))
  const config = { connectionString: databaseUrl(), options: '-c search_path=' }
  const pool = scope.adopt(new pg.Pool(config), (opened) => opened.end())
  await scope.use(postgresStorage({ pool, listen: false })).schema.migrate()
  const { rows } = await pool.query<{ text: string }>(definitions)
  const installed = `${[header, ...rows.map(({ text }) => `${text};`)].join('\n\n')}\n`
  if (process.env['LITEBUS_UPDATE_SCHEMA'] === '1') await writeFile(file, installed)
  expect(await readFile(file, 'utf8')).toBe(installed)
})
