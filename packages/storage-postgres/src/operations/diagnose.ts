import type { Finding } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { citusFindings } from '../schema/citus.ts'
import { sampledColumns } from '../schema/current/content-statistics.ts'
import { searchIndexes } from '../schema/current/search-indexes.ts'
import { selectForStepTriggers } from '../schema/grants.ts'
import { manifestArguments, ownNames } from '../schema/manifest.ts'
import { migrations } from '../schema/migrations.ts'
import { createSchemaManager } from '../schema/schema-manager.ts'
import { quote, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { checkFunctionAccess } from './function-access.ts'
import { checkSessions } from './harmful-sessions.ts'

/** Checks permissions, the schema, autovacuum and other sessions. A check is left out if an earlier finding would make it fail. */
export async function diagnose(
  database: Database,
  names: Names,
  applicationUsers: readonly string[],
): Promise<readonly Finding[]> {
  const read: Run = (text, values) => database.read('check the installation', text, values)
  const unreadable = await checkPermissions(read, names, { users: [], access: 'read' })
  if (unreadable.length > 0) return unreadable
  // Administrators may add indexes for their own queries.
  const schema = createSchemaManager(database, names, undefined, { acceptsIndexes: true })
  const { installed, expected } = await schema.version()
  const { faults } = await schema.validate()
  const drift = faults.map((problem): Finding => ({
    check: 'schema',
    severity: 'error',
    problem,
    remedy:
      installed < expected
        ? 'Check the name of the service or schema. If it is right, run litebus migrate.'
        : 'Run litebus migrate. If the difference remains, restore the definition that litebus migrate --sql prints without a database.',
  }))
  if (installed < expected) return drift
  return [
    ...drift,
    ...(await citusFindings(read, names)),
    ...(await checkSearchIndexes(read, names)),
    ...(await checkSamples(read, names)),
    ...(await checkRoleNames(read, applicationUsers)),
    ...(await checkPermissions(read, names, { users: applicationUsers, access: 'write' })),
    ...(await checkFunctionAccess(read, names)),
    ...(await checkStepAccess(read, names)),
    ...(await checkAutovacuum(read)),
    ...(await checkSessions(read)),
  ]
}

async function checkSearchIndexes(read: Run, { schema, inbox, outbox }: Names): Promise<readonly Finding[]> {
  const statements: string[] = []
  for (const [name, definition] of [inbox, outbox].flatMap(searchIndexes)) {
    const [index] = await read(
      'select i.indisvalid::text from pg_catalog.pg_index i where i.indexrelid = to_regclass($1::text)',
      [`${schema}.${name}`],
    )
    if (index === undefined) statements.push(`create index concurrently ${name} ${definition};`)
    else if (index[0] !== 'true') statements.push(`reindex index concurrently ${schema}.${name};`)
  }
  if (statements.length === 0) return []
  return [
    {
      check: 'schema',
      severity: 'warning',
      problem: 'Search indexes are missing or invalid, so a search reads all messages.',
      remedy: ['Run these statements one by one. They do not block the application.', ...statements].join(
        '\n',
      ),
    },
  ]
}

async function checkSamples(read: Run, names: Names): Promise<readonly Finding[]> {
  const rows = await read(
    `select format('%s.%I', s.relation, s.attname),
      format('delete from pg_catalog.pg_statistic where starelid = %L::regclass and staattnum = %s;', s.relation, s.attnum),
      format('alter table %s alter column %I type %s;', s.relation, s.attname, s.type) from (${sampledColumns(names)}) s`,
    [],
  )
  return rows.map(([column, asSuperuser, asOwner]) => ({
    check: 'retention',
    severity: 'warning',
    problem: `The statistics of the server have samples of ${String(column)}, which no erasure removes.`,
    remedy: [
      'As a superuser, run:',
      asSuperuser,
      'Otherwise drop the views on the column, and run this as the owner. It blocks the table while its search indexes are rebuilt.',
      asOwner,
    ].join('\n'),
  }))
}

/** One existing role is enough, since the other users may be those of a broker. */
async function checkRoleNames(read: Run, users: readonly string[]): Promise<readonly Finding[]> {
  if (users.length === 0) return []
  const roles = await read('select rolname::text from pg_catalog.pg_roles where rolname = any ($1::text[])', [
    [...users],
  ])
  if (roles.length > 0) return []
  return [
    {
      check: 'permissions',
      severity: 'warning',
      problem: `No database role is named ${users.join(' or ')}, so the application's permissions were not checked.`,
      remedy: "Name the application's role in --application or credentials.application.",
    },
  ]
}

/**
 * `read` checks that the current user can read all tables. `write` checks the permissions of a bus, for the given users
 * and for the current one if it may write at all.
 */
async function checkPermissions(
  read: Run,
  names: Names,
  { users, access }: { readonly users: readonly string[]; readonly access: 'read' | 'write' },
): Promise<readonly Finding[]> {
  const rows = await read(
    `with n as (select oid, nspname from pg_catalog.pg_namespace where nspname = $1),
    own as (select c.oid, c.relname, c.relkind, substr(c.relname, length($2) + 1) as name
      from pg_catalog.pg_class c join n on n.oid = c.relnamespace where c.relkind in ('r', 'p', 'S') and ${ownNames})
    select r.rolname::text, m.privilege || ' on ' || m.name from pg_catalog.pg_roles r, lateral (
      select 'usage', 'schema ' || n.nspname from n where not has_schema_privilege(r.oid, n.oid, 'usage')
      union all
      select p, o.relname::text from own o, unnest(array['select', 'insert', 'update', 'delete']) p
      where o.relkind <> 'S' and o.name <> 'redrive' and (p = 'select' or $6::boolean and o.name <> 'migration')
        and not has_table_privilege(r.oid, o.oid, p)
      union all
      select p, o.relname::text from own o, unnest(array['select', 'usage']) p
      where case when o.relkind = 'S' and (p = 'select' or $6::boolean) then not has_sequence_privilege(r.oid, o.oid, p) end
      union all
      select 'execute', f.proname::text from pg_catalog.pg_proc f join n on n.oid = f.pronamespace
      where $6::boolean and starts_with(f.proname, $2) and substr(f.proname, length($2) + 1) ~ $4 and not f.prosecdef
        and f.prorettype <> 'pg_catalog.trigger'::regtype and not has_function_privilege(r.oid, f.oid, 'execute')) m (privilege, name)
    where r.rolname = any ($5::text[]) or r.rolname = current_user and (not $6::boolean
      or exists (select from own o where o.name like '%box_queue' and has_table_privilege(r.oid, o.oid, 'insert, update')))
    order by 1, 2`,
    [...manifestArguments(names, migrations), [...users], access === 'write'],
  )
  const grants =
    access === 'read'
      ? ['usage on', 'select on all tables in', 'select on all sequences in']
      : [
          'usage on',
          'select, insert, update, delete on all tables in',
          'usage, select on all sequences in',
          'execute on all functions in',
        ]
  return [...Map.groupBy(rows, ([role]) => String(role))].map(([role, missing]) => {
    const shown = missing.slice(0, 3).map(([, permission]) => permission)
    const more =
      missing.length > shown.length ? ` and ${String(missing.length - shown.length)} more permissions` : ''
    return {
      check: 'permissions',
      severity: 'error',
      problem: `Role ${role} lacks ${shown.join(', ')}${more}.`,
      remedy: grants.map((grant) => `grant ${grant} schema ${names.schema} to ${quote(role)};`).join('\n'),
    }
  })
}

async function checkAutovacuum(read: Run): Promise<readonly Finding[]> {
  const [row] = await read(`select current_setting('autovacuum'), current_setting('track_counts')`, [])
  if (row?.includes('off') !== true) return []
  return [
    {
      check: 'retention',
      severity: 'warning',
      problem: 'Autovacuum is off, so the space of handled messages is not reused and leasing slows down.',
      remedy: 'Set autovacuum and track_counts to on.',
    },
  ]
}

/** Reports the roles that may read the values of steps but no payloads, as after the upgrade that version 1.1 ran. */
async function checkStepAccess(read: Run, { step, inbox }: Names): Promise<readonly Finding[]> {
  const rows = await read(
    `select distinct case when a.grantee = 0 then 'public' else a.grantee::regrole::text end,
      has_table_privilege(a.grantee, c.oid, 'insert, update, delete')::text
    from pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
    where c.oid = to_regclass($1) and a.privilege_type = 'SELECT'
      and not has_column_privilege(a.grantee, to_regclass($2), 'body', 'select')
    order by 1 limit 100`,
    [step, inbox.message],
  )
  return rows.map(([role, writes]) => ({
    check: 'permissions',
    severity: 'warning',
    problem: `Role ${String(role)} may not read payloads, but can read the values of steps.`,
    remedy: [
      'Run:',
      `revoke select on ${step} from ${String(role)};`,
      ...(writes === 'true' ? [`grant ${selectForStepTriggers} on ${step} to ${String(role)};`] : []),
    ].join('\n'),
  }))
}
