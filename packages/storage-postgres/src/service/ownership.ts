import { OptionsError, type Logger } from '@litebus/core'
import type { ServiceProfile } from '@litebus/core/adapter'
import { textArray } from '../database/array-literal.ts'
import type { Database } from '../database/database.ts'
import type { AxisNames, Names } from '../schema/names.ts'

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
  if (owner === service) return
  throw new OptionsError('bus', [
    `expected schema "${names.schemaName}" to belong to service ${service}, found that it belongs to ${String(owner)}; omit schema, or choose another one. If the service was renamed, delete the row of ${names.service}`,
  ])
}

/** Whether a service uses the unnamed installation: it owns it, or stored rows there before it had a name. */
export async function usesUnnamed(
  database: Database,
  { unnamed, own }: { readonly unnamed: Names; readonly own: Names },
  profile: ServiceProfile,
  logger: Logger,
): Promise<boolean> {
  const { service, sources, handles, sends } = profile
  if ((await ownerOf(database, own)) !== undefined) return false
  if (!(await isReadable(database, unnamed, 'inbox_message'))) return false
  const owner = await ownerOf(database, unnamed)
  if (owner === service) return true
  // A received contract is no proof, since a new subscriber handles the same events. Its source is.
  const [row] = await database.read(
    doing,
    `with received as (${sampleOf(unnamed.inbox, '$1')}), sent as (${sampleOf(unnamed.outbox, '$2')})
    select (exists (select from sent) or exists (select from received r
        where (r.is_whole and strpos(coalesce(r.metadata, ''), '"sourceId"') = 0)
          or r.idempotency_key ^@ any ($3::text[])))::text,
      (exists (select from sent) or exists (select from received))::text`,
    [
      textArray(handles),
      textArray(sends),
      textArray([service, ...sources].map((source) => `ingress:${source}:`)),
    ],
  )
  if (owner === undefined && row?.[0] === 'true') return true
  if (row?.[owner === undefined ? 1 : 0] === 'true') {
    logger.warn(
      `the service starts on a new schema, although the default one has messages of its contracts: if they are its own, set schema: '${unnamed.schemaName}'`,
      { service, schema: own.schemaName },
    )
  }
  return false
}

/** The messages of the given contracts among the newest, the waiting and the dead ones. */
function sampleOf({ message, queue, dead }: AxisNames, contracts: string): string {
  const sequences = [`${message} order by seq desc`, `${queue} order by seq`, `${dead} order by seq`]
    .map((rows) => `(select seq from ${rows} limit 1000)`)
    .join(' union ')
  return `select m.metadata, m.idempotency_key, m.body is not null as is_whole from ${message} m
    where m.seq in (${sequences}) and m.contract_name = any (${contracts}::text[])`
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
