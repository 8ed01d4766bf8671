/* A function that runs as its owner lets its callers write without any privilege on a table. */
import type { Finding } from '@litebus/core/adapter'
import { privilegesOn } from '../schema/grants.ts'
import { ownFunctions, withManifestArguments } from '../schema/manifest.ts'
import { migrations } from '../schema/migrations.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** A `with` clause for those functions as `definer`, and for `enqueue` among them. */
function withDefiners(names: Names): string {
  return withManifestArguments(
    `with definer as (select p.*, format('%I.%I(%s)', n.nspname, p.proname, pg_catalog.oidvectortypes(p.proargtypes)) as signature
      ${ownFunctions} and p.prosecdef),
    enqueue as (select * from definer where proname like '%enqueue')`,
    names,
    migrations,
  )
}

/** The roles that can call `enqueue`, also through a membership, other than its owner and superusers. */
export async function enqueueCallers(read: Run, names: Names): Promise<readonly string[]> {
  const rows = await read(
    `${withDefiners(names)} select r.rolname::text from enqueue f, pg_catalog.pg_roles r
    where r.oid <> f.proowner and not r.rolsuper and r.rolname !~ '^pg_'
      and has_function_privilege(r.oid, f.oid, 'execute') and has_schema_privilege(r.oid, f.pronamespace, 'usage')
    order by 1 limit 1000`,
    [],
  )
  return rows.map(([role]) => String(role))
}

/** Reports access to those functions that nobody has granted by name. */
export async function checkFunctionAccess(read: Run, names: Names): Promise<readonly Finding[]> {
  return [...(await checkPublic(read, names)), ...(await checkDefaultPrivileges(read, names))]
}

async function checkPublic(read: Run, names: Names): Promise<readonly Finding[]> {
  const rows = await read(
    `${withDefiners(names)} select proname::text, signature from definer where has_function_privilege('public', oid, 'execute') order by 1`,
    [],
  )
  if (rows.length === 0) return []
  return [
    {
      check: 'permissions',
      severity: 'warning',
      problem: `PUBLIC can execute functions that run as their owner, as after a restore without privileges: ${rows.map(([name]) => name).join(', ')}.`,
      remedy: [
        'Grant enqueue to the roles that send from SQL, and then run:',
        ...rows.map(([, signature]) => `revoke execute on function ${String(signature)} from public;`),
      ].join('\n'),
    },
  ]
}

/** A role that may insert messages anyway is not reported. */
async function checkDefaultPrivileges(read: Run, names: Names): Promise<readonly Finding[]> {
  const rows = await read(
    `${withDefiners(names)} select a.grantee::regrole::text, f.signature,
      concat('for role ', d.defaclrole::regrole, ' in schema ' || nullif(d.defaclnamespace, 0)::regnamespace) as scope
    from enqueue f, ${privilegesOn('f')} a, pg_catalog.pg_default_acl d, pg_catalog.aclexplode(d.defaclacl) g
    where d.defaclobjtype = 'f' and d.defaclnamespace in (0, f.pronamespace) and g.grantee = a.grantee
      and a.grantee not in (0, f.proowner, d.defaclrole) and not has_table_privilege(a.grantee, $1::text, 'insert')
    order by 1, 3 limit 100`,
    [names.inbox.message],
  )
  return rows.map(([role, signature, scope]) => ({
    check: 'permissions',
    severity: 'warning',
    problem: `Role ${String(role)} may not write messages, but default privileges let it execute enqueue.`,
    remedy: [
      'If it must not send messages, run:',
      `revoke execute on function ${String(signature)} from ${String(role)};`,
      'Otherwise keep the grant, and remove the default:',
      `alter default privileges ${String(scope)} revoke execute on functions from ${String(role)};`,
    ].join('\n'),
  }))
}
