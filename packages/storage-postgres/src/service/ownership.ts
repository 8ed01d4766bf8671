import { OptionsError } from '@litebus/core'
import type { ServiceProfile } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { hasField } from '../schema/current/message-columns.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import { textArray } from '../sql/statement.ts'

const doing = 'find the tables of a service'

/** The default schema of a named service. */
export function schemaOfService(service: string): string {
  return `litebus_${service.replaceAll('-', '_')}`
}

/**
 * Records the owner of an installation.
 *
 * @throws OptionsError if it has another one.
 */
export async function recordOwner(database: Database, names: Names, service: string): Promise<void> {
  await database.run(doing, `insert into ${names.service} (name) values ($1) on conflict do nothing`, [
    service,
  ])
  const owner = await ownerOf(database, names)
  if (owner !== service) throw otherOwner(names, service, owner)
}

/**
 * Reads the owner of an installation.
 *
 * @throws OptionsError if that is another service.
 */
export async function verifyOwner(database: Database, names: Names, service: string): Promise<void> {
  const owner = await ownerOf(database, names)
  if (owner !== undefined && owner !== service) throw otherOwner(names, service, owner)
}

function otherOwner(names: Names, service: string, owner: string | undefined): Error {
  return new OptionsError('bus', [
    `expected schema "${names.schemaName}" to belong to service ${service}, found that it belongs to ${String(owner)}; omit schema, or choose another one. If the service was renamed, delete the row of ${names.service}`,
  ])
}

/**
 * Whether a service uses the unnamed installation: it owns it, or stored its rows before it had a name.
 *
 * @throws OptionsError if that is uncertain, since a wrong guess would strand rows or take those of another service.
 */
export async function usesUnnamed(
  database: Database,
  { unnamed, own }: { readonly unnamed: Names; readonly own: Names },
  { service, sources, handles, sends, hasHandlers }: ServiceProfile,
): Promise<boolean> {
  if ((await ownerOf(database, own)) !== undefined) return false
  if (!(await isReadable(database, unnamed, 'inbox_message'))) return false
  const owner = await ownerOf(database, unnamed)
  if (owner !== undefined) return owner === service
  const timers = (await isReadable(database, unnamed, 'timer'))
    ? `union (select 'job', contract_name from ${unnamed.timer} limit 1000)`
    : ''
  const rows = await database.read(
    doing,
    `select case when idempotency_key ^@ any ($1::text[]) then 'own source'
        when strpos(idempotency_key, 'ingress:') > 0 then 'received'
        when ${hasField('m', 'sourceId')} then 'received' else 'job' end, contract_name
    from ${sampleOf(unnamed.inbox)} union select 'sent', contract_name from ${sampleOf(unnamed.outbox)} ${timers}`,
    [textArray([service, ...sources].map((source) => `ingress:${source}:`))],
  )
  if (rows.some(([kind]) => kind === 'own source')) return true
  const known = rows.filter(([kind, name]) => (kind === 'sent' ? sends : handles).includes(String(name)))
  if (rows.length === 0 || (known.length === 0 && hasHandlers)) return false
  // A received contract is no proof, since a new subscriber handles the same events.
  if (known.length === rows.length && known.some(([kind]) => kind !== 'received')) return true
  throw new OptionsError('bus', [
    `expected to know whether the messages in schema "${unnamed.schemaName}" belong to service ${service}, found that they may; in postgresStorage, set schema: '${unnamed.schemaName}' if they do, or schema: '${own.schemaName}' if not`,
  ])
}

/** The newest, the waiting and the dead messages, a thousand of each. */
function sampleOf({ message, queue, dead }: AxisNames): string {
  const sequences = [`${message} order by seq desc`, `${queue} order by seq`, `${dead} order by seq`]
  return `${message} m where seq in (${sequences.map((rows) => `(select seq from ${rows} limit 1000)`).join(' union ')})`
}

async function ownerOf(database: Database, names: Names): Promise<string | undefined> {
  if (!(await isReadable(database, names, 'service'))) return undefined
  return (await database.read(doing, `select name from ${names.service}`, []))[0]?.[0] ?? undefined
}

/** The role of one service may have no permissions on the schema of another. */
async function isReadable(
  database: Database,
  { schemaName, prefix }: Names,
  table: string,
): Promise<boolean> {
  const rows = await database.read(
    doing,
    `select null from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
    where n.nspname = $1 and c.relname = $2 and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select')`,
    [schemaName, prefix + table],
  )
  return rows.length > 0
}
