import { readFile, writeFile } from 'node:fs/promises'
import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgres } from '../../../../integration-tests/support/services/index.ts'
import { objectComments, releasedComments } from '../schema-comments/objects.ts'
import { tableComments } from '../schema-comments/tables.ts'

const file = new URL('../../schema.sql', import.meta.url)

const header = `-- The schema after all migrations, for reading and review. To install it, use migrate() or installationSql().
-- The outbox_* objects are not listed. They equal those of the inbox, without the parts for jobs, sagas and source ids.
--
-- The "line" is the ready queue of a group and priority, and a row's "place" is its ready time. A "run" is the rows of
-- one ordering key in one lease. docs/contributing/leasing.md has the rules.
--
-- Generated: run test/integration/schema-file.test.ts with LITEBUS_UPDATE_SCHEMA=1. The comments are in test/schema-comments.`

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
select * from object where coalesce(owner, name) !~ '^outbox_' order by kind <> 'table', kind, name, text`

interface Definition {
  kind: string
  owner: string | null
  name: string
  text: string
}

const keyOf = ({ name }: Definition) => (name in releasedComments ? name : name.replace(/\/\d+$/u, ''))
const columnLine = /^ {2}([a-z_]+) .*$/gmu

function commented(definition: Definition): string {
  const { kind, name, text } = definition
  if (kind !== 'table')
    return `-- ${String(releasedComments[name] ?? objectComments[keyOf(definition)])}.\n${text};`
  const [comment = '', columns = {}] = tableComments[name] ?? []
  expect(Object.keys(columns).sort()).toEqual(
    [...text.matchAll(columnLine)].map(([, column]) => column).sort(),
  )
  return `-- ${comment}.\n${text.replace(columnLine, (line, column: string) => `${line.padEnd(44)} -- ${String(columns[column])}`)};`
}

it('schema.sql shows and explains the schema that the migrations install', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url, options: '-c search_path=' }), (opened) =>
    opened.end(),
  )
  const { rows } = await pool.query<Definition>(definitions)
  expect(new Set(Object.keys({ ...tableComments, ...objectComments, ...releasedComments }))).toEqual(
    new Set(rows.map(keyOf)),
  )
  const current = rows.filter(({ name }) => !(name in releasedComments))
  const ofKind = (kind: string) =>
    Object.keys(objectComments).flatMap((key) =>
      current.filter((one) => one.kind === kind && keyOf(one) === key),
    )
  const sections = {
    '1. Sequences': ofKind('sequence'),
    '2. Tables, each with its indexes and triggers': Object.keys(tableComments).flatMap((table) =>
      current.filter(({ owner }) => owner === table),
    ),
    '3. Functions': ofKind('function'),
    '4. Kept only for packages of schema versions 2 and 3': rows.filter(
      ({ name }) => name in releasedComments,
    ),
  }
  const parts = Object.entries(sections).flatMap(([title, objects]) => [
    `-- ======== ${title} ========`,
    ...objects.map(commented),
  ])
  const installed = `${[header, ...parts].join('\n\n')}\n`
  if (process.env['LITEBUS_UPDATE_SCHEMA'] === '1') await writeFile(file, installed)
  expect(await readFile(file, 'utf8')).toBe(installed)
})
