/* Which partition gets the rows of each table when a store is divided, by a split or by a take-over on Citus. */
import { placingTenant } from './tenants.ts'

/**
 * - `tenant`: SQL for the tenant of a row `m`.
 * - `message`: the table of the message that owns the row, and the column that both have. Home keeps rows without a message.
 * - `home`: only the home partition keeps the rows.
 * - `all`: each partition gets a copy.
 */
export type RowOwner =
  { readonly tenant: string } | { readonly message: string; readonly by: 'seq' | 'id' } | 'home' | 'all'

const tenant: RowOwner = { tenant: 'm.tenant' }
const workflow: RowOwner = { message: 'inbox_message', by: 'id' }

function axisTables(axis: string): Record<string, RowOwner> {
  const message: RowOwner = { message: `${axis}_message`, by: 'seq' }
  return {
    [`${axis}_queue`]: message,
    [`${axis}_dead`]: message,
    [`${axis}_done`]: message,
    [`${axis}_failure`]: message,
    [`${axis}_tenant`]: tenant,
    [`${axis}_lane`]: 'all',
  }
}

/**
 * All tables by their names without prefix, in the order in which a tenant's rows are deleted. In this order, no deleted job
 * reports to its saga, and the failures and wake-ups that triggers write meanwhile are deleted too.
 */
export const rowOwners: Readonly<Record<string, RowOwner>> = {
  saga_job: tenant,
  saga: tenant,
  timer: tenant,
  timer_firing: { tenant: 'm.timer_name[3]' },
  partition_tenant: tenant,
  ...axisTables('inbox'),
  ...axisTables('outbox'),
  inbox_step: workflow,
  inbox_output: workflow,
  inbox_wake_up: workflow,
  inbox_job_key: workflow,
  inbox_ticket: { message: 'inbox_message', by: 'seq' },
  inbox_message: { tenant: placingTenant },
  outbox_message: tenant,

  action: 'home',
  action_claim: 'home',
  history: 'home',
  partition: 'home',
  redrive: 'home',
  schedule: 'home',

  chore: 'all',
  citus_marker: 'all',
  control: 'all',
  dedup: 'all',
  group_limit: 'all',
  history_mark: 'all',
  instance: 'all',
  limit_change: 'all',
  lineage: 'all',
  migration: 'all',
  owner: 'all',
  replay: 'all',
  service: 'all',
  sleeper: 'all',
  stream_note: 'all',
  subscription: 'all',
  timer_call: 'all',
}

/** SQL for the tenant of a row `m`: empty if home keeps it, and null if each partition does. `qualify` quotes the name of a table. */
export function owningTenant(table: string, qualify: (table: string) => string): string {
  const owner = rowOwners[table]
  if (owner === undefined) throw new Error(`expected table ${table} in rowOwners, found it missing: add it`)
  if (owner === 'all') return 'null'
  if (owner === 'home') return `''`
  if ('tenant' in owner) return owner.tenant
  const messages = `select m.${owner.by}, ${placingTenant} as tenant from ${qualify(owner.message)} m`
  return `coalesce((select o.tenant from (${messages}) o where o.${owner.by} = m.${owner.by}), '')`
}
