import { postgresStorageDefaults } from '@litebus/storage-postgres'
import { readConnectionString, TidyClient } from '@litebus/storage-postgres/internal'
import type { Client } from 'pg'
import type { Settings } from './settings.ts'
import { UsageError } from './usage-error.ts'

interface Installation {
  readonly schema: string
  /** Undefined if no service owns it, or the role may not read it. */
  readonly service: string | undefined
}

/** Whether a text is a connection string. The driver would parse any other as a host name. */
function isDatabaseUrl(text: string): boolean {
  return /^(?:postgres(?:ql)?:\/\/|socket:|\/)/i.test(text)
}

/** @throws UsageError that says why the value of an option is not a usable connection string. */
export function checkDatabaseUrl(option: string, text: string): void {
  const { fault } = readConnectionString(text)
  if (fault !== undefined) throw new UsageError(`${option}: ${fault}`)
  if (!isDatabaseUrl(text))
    throw new UsageError(`expected ${option} to be postgres://user@host/name, found something else`)
}

/** Undefined if the connection fails: the storage then reports the cause. */
async function withClient<T>(url: string, work: (client: Client) => Promise<T>): Promise<T | undefined> {
  if (!isDatabaseUrl(url)) return undefined
  let client: Client | undefined
  try {
    try {
      client = new TidyClient({
        connectionString: url,
        connectionTimeoutMillis: 10_000,
        query_timeout: 10_000,
      })
      client.on('error', () => undefined)
      await client.connect()
    } catch {
      return undefined
    }
    return await work(client)
  } finally {
    await client?.end().catch(() => undefined)
  }
}

/** The user and address of a connection, which can differ from those that the URL seems to name. Undefined on failure. */
export function sessionOf(
  url: string,
): Promise<{ readonly user: string | undefined; readonly address: string } | undefined> {
  return withClient(url, async (client) => {
    const { rows } = await client.query<{ name: string }>('select current_user::text as name')
    return { user: rows[0]?.name, address: `${client.host}:${String(client.port)}/${client.database ?? ''}` }
  }).catch(() => undefined)
}

/** The schemas of a database that have LiteBus tables; none if it cannot be reached. */
export async function installationsOf({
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
      installations.push({ schema, service: owner?.rows[0]?.name })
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

/** Sets `schema` to the one that `service` owns or, before its first start, to its default schema. */
export async function locateService(settings: Settings): Promise<Settings> {
  const { service, schema, tablePrefix } = settings
  if (service === undefined || schema !== undefined) return settings
  checkServiceName(service)
  const owned = (await installationsOf(settings))
    .filter((one) => one.service === service)
    .map((one) => one.schema)
  if (owned.length > 1) {
    throw new UsageError(
      `expected one schema of service ${service}, found ${owned.join(', ')}: pass --schema`,
    )
  }
  // A service with a table prefix gets no schema of its own.
  const fallback =
    tablePrefix === undefined ? `litebus_${service.replaceAll('-', '_')}` : postgresStorageDefaults.schema
  return { ...settings, schema: owned[0] ?? fallback }
}

/** If the configured schema has no LiteBus tables but others do, says so, and names the options that select those. */
export async function otherSchemas(
  settings: Settings,
): Promise<{ readonly problem: string; readonly remedy: string } | undefined> {
  const { schema = postgresStorageDefaults.schema } = settings
  const found = await installationsOf(settings).catch(() => [])
  if (found.length === 0 || found.some((one) => one.schema === schema)) return undefined
  return {
    problem: `Schema "${schema}" has no LiteBus tables.`,
    remedy: `This database has: ${choicesOf(found)}`,
  }
}

/** If no schema was selected, returns the options that select the schemas other than the default one. */
export async function unselectedSchemas(settings: Settings): Promise<string | undefined> {
  if (settings.schema !== undefined) return undefined
  const found = await installationsOf(settings).catch(() => [])
  const others = found.filter(({ schema }) => schema !== postgresStorageDefaults.schema)
  return others.length === 0 ? undefined : choicesOf(others)
}

function choicesOf(installations: readonly Installation[]): string {
  return installations
    .map(({ schema, service }) =>
      service === undefined ? `--schema ${schema}` : `--service ${service} (schema ${schema})`,
    )
    .join(', ')
}
