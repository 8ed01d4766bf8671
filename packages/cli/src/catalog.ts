/* Asks the database of a URL who is logged in, and which services it has. */
import { dashed } from '@litebus/operations/internal'
import type { Client } from 'pg'
import { defaultSchemas, isMysqlUrl, isPostgresUrl, selectorOf } from './database-url.ts'
import { loadPostgres } from './on-demand.ts'
import type { Settings } from './settings.ts'
import { openMysql } from './storages.ts'
import { UsageError } from './usage-error.ts'
import { plain, type Terminal } from './terminal.ts'

/** One set of LiteBus tables. */
export interface Installation {
  /** The value of the setting that selects it: a schema on PostgreSQL, and a table prefix on MySQL. */
  readonly place: string
  /** Undefined if no service owns it, or the role may not read it. */
  readonly service: string | undefined
}

interface Session {
  readonly user: string | undefined
  readonly address: string
}

/** The schema or table prefix that located settings select. */
export function placeOf(settings: Settings): string {
  return settings[selectorOf(settings.database)] ?? defaultPlaceOf(settings)
}

function defaultPlaceOf({ database }: Settings): string {
  return isMysqlUrl(database) ? 'litebus_' : defaultSchemas.storage
}

/** What a place is called in this database. */
export function kindOfPlace(settings: Settings): string {
  return flagOf(settings).replace('-', ' ')
}

/** The name of the option that selects a place. */
export function flagOf({ database }: Settings): string {
  return dashed(selectorOf(database))
}

/** Undefined if the connection fails: the storage then reports the cause. */
async function withClient<T>(url: string, work: (client: Client) => Promise<T>): Promise<T | undefined> {
  if (!isPostgresUrl(url)) return undefined
  const { TidyClient } = await loadPostgres()
  await using opened = new AsyncDisposableStack()
  const client = await Promise.try(async () => {
    const own = new TidyClient({
      connectionString: url,
      connectionTimeoutMillis: 10_000,
      query_timeout: 10_000,
    })
    opened.defer(() => own.end().catch(() => undefined))
    await own.on('error', () => undefined).connect()
    return own
  }).catch(() => undefined)
  return client && (await work(client))
}

/** The user and address of a connection, which can differ from those that the URL seems to name. Undefined on failure. */
export function sessionOf(settings: Settings): Promise<Session | undefined> {
  const { database = '' } = settings
  return (isMysqlUrl(database) ? mysqlSession(settings) : postgresSession(database)).catch(() => undefined)
}

/** Prints which database and tables a plan is for. */
export async function tellDatabase(settings: Settings, terminal: Terminal): Promise<void> {
  const { address } = (await sessionOf(settings)) ?? {}
  if (address !== undefined)
    terminal.err(plain(`Database ${address}, ${kindOfPlace(settings)} ${placeOf(settings)}`))
}

function postgresSession(url: string): Promise<Session | undefined> {
  return withClient(url, async (client) => {
    const { rows } = await client.query<{ name: string }>('select current_user::text as name')
    return { user: rows[0]?.name, address: `${client.host}:${String(client.port)}/${client.database ?? ''}` }
  })
}

async function mysqlSession(settings: Settings): Promise<Session> {
  await using storage = await openMysql(settings)
  return { user: await storage.operations.user?.(), address: storage.address }
}

/** The sets of LiteBus tables in a database; none if it cannot be reached. */
export function installationsOf(settings: Settings): Promise<readonly Installation[]> {
  return isMysqlUrl(settings.database) ? mysqlInstallations(settings) : postgresInstallations(settings)
}

async function mysqlInstallations(settings: Settings): Promise<readonly Installation[]> {
  await using storage = await openMysql(settings)
  // The command reports why the server cannot be used.
  const found = await storage.installations().catch(() => [])
  return found.map(({ tablePrefix: place, service }) => ({ place, service }))
}

async function postgresInstallations({
  database = '',
  tablePrefix = '',
}: Settings): Promise<readonly Installation[]> {
  const installations: Installation[] = []
  await withClient(database, async (client) => {
    const { rows } = await client.query<{ schema: string; owners: string | null }>(
      `select n.nspname::text as schema,
        case when has_schema_privilege(n.oid, 'usage') and has_table_privilege(s.oid, 'select')
          then format('%I.%I', n.nspname, s.relname) end as owners
      from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
      left join pg_catalog.pg_class s on s.relnamespace = n.oid and s.relname = $2 and s.relkind = 'r'
        and exists (select from pg_catalog.pg_attribute a where a.attrelid = s.oid and a.attname = 'is_owner')
      where c.relname = $1 order by 1 limit 1000`,
      [`${tablePrefix}inbox_message`, `${tablePrefix}service`],
    )
    for (const { schema, owners } of rows) {
      const owner =
        owners === null ? undefined : await client.query<{ name: string }>(`select name from ${owners}`)
      installations.push({ place: schema, service: owner?.rows[0]?.name })
    }
  })
  return installations
}

/** @throws UsageError unless a bus could have this name. */
export function checkServiceName(service: string): void {
  if (!/^[a-z0-9-]{1,40}$/.test(service)) {
    throw new UsageError(
      `expected --service of 1 to 40 lower-case letters, digits and hyphens, found ${service}`,
    )
  }
}

/** Selects the place that `service` owns or, before its first start, its default place. */
export async function locateService(settings: Settings): Promise<Settings> {
  const { service, tablePrefix, database } = settings
  const selector = selectorOf(database)
  if (service === undefined || settings[selector] !== undefined) return settings
  checkServiceName(service)
  const owned = (await installationsOf(settings))
    .filter((one) => one.service === service)
    .map((one) => one.place)
  if (owned.length > 1) {
    throw new UsageError(
      `expected one ${kindOfPlace(settings)} of service ${service}, found ${owned.join(', ')}: pass --${flagOf(settings)}`,
    )
  }
  const name = `litebus_${service.replaceAll('-', '_')}`
  // On PostgreSQL, a service with a table prefix gets no schema of its own.
  const fallback = isMysqlUrl(database)
    ? `${name}_`
    : tablePrefix === undefined
      ? name
      : defaultSchemas.storage
  return { ...settings, [selector]: owned[0] ?? fallback }
}

/** If the selected place has no LiteBus tables but others do, says so, and names the options that select those. */
export async function otherInstallations(
  settings: Settings,
): Promise<{ readonly problem: string; readonly remedy: string } | undefined> {
  const selected = placeOf(settings)
  const found = await installationsOf(settings).catch(() => [])
  if (found.length === 0 || found.some(({ place }) => place === selected)) return undefined
  const kind = isMysqlUrl(settings.database) ? 'Table prefix' : 'Schema'
  return {
    problem: `${kind} "${selected}" has no LiteBus tables.`,
    remedy: `This database has: ${choicesOf(found, settings)}`,
  }
}

/** If no place was selected, returns the options that select the places other than the default one. */
export async function unselectedInstallations(settings: Settings): Promise<string | undefined> {
  if (settings[selectorOf(settings.database)] !== undefined) return undefined
  const found = await installationsOf(settings).catch(() => [])
  const others = found.filter(({ place }) => place !== defaultPlaceOf(settings))
  return others.length === 0 ? undefined : choicesOf(others, settings)
}

function choicesOf(installations: readonly Installation[], settings: Settings): string {
  return installations
    .map(({ place, service }) =>
      service === undefined
        ? `--${flagOf(settings)} ${place}`
        : `--service ${service} (${kindOfPlace(settings)} ${place})`,
    )
    .join(', ')
}
