import type { Finding } from '@litebus/core/adapter'
import type { Run } from '../database/database.ts'
import { selectForStepTriggers } from '../schema/grants.ts'
import type { Names } from '../sql/names.ts'

/** Reports the roles that may read the values of steps but no payloads, as after the upgrade that version 1.1 ran. */
export async function checkStepAccess(read: Run, { step, inbox }: Names): Promise<readonly Finding[]> {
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
