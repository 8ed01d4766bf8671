import type { PostgresPool } from '../sql/postgres-client.ts'
import { readConnectionString } from './connection-string.ts'

/** Where PostgreSQL is: a connection string, or the configuration object that `pg` takes. */
export type PostgresConnection = string | Readonly<Record<string, unknown>>

/** Options that name the connection target. */
const places = ['connectionString', 'host', 'port', 'database', 'user']
/** Other `pg` options. With only these, the target comes from the `PG…` environment variables. */
const others =
  /^(?:password|ssl|sslnegotiation|options|types|stream|binary|replication|max|min|maxUses|maxLifetimeSeconds|keepAlive\w*|allowExitOnIdle|Client|Promise|client_encoding|\w*application_name|\w+_timeout|\w+Millis|enableChannelBinding)$/u

const remedy = 'check the environment variable, or pass {} to use PGHOST and the other PG variables'

/** Whether a value has the type of a connection option. */
function isConnection(value: unknown): boolean {
  return typeof value === 'string' || (typeof value === 'object' && value !== null && !Array.isArray(value))
}

/** Why a connection option names no server, if so. `pg` would use the `PG…` variables, or the local machine. */
export function connectionFault(option: string, connection: unknown): string | undefined {
  const expected = `expected ${option} to be a connection string or an object with ${places.join(', ')}`
  if (typeof connection === 'string') {
    return connection.trim() === '' ? `${expected}, found blank text: ${remedy}` : undefined
  }
  if (!isConnection(connection)) {
    return `${expected}, found ${connection === null ? 'null' : typeof connection}`
  }
  const config = connection as Readonly<Record<string, unknown>>
  if (places.some((name) => config[name] !== undefined && config[name] !== '')) return undefined
  // Remaining keys are empty target options, as from an unset variable, or are misspelt.
  const wrong = Object.keys(config).filter((name) => !others.test(name))
  return wrong.length === 0
    ? undefined
    : `${expected}, found no value of them, and ${wrong.join(', ')}: ${remedy}`
}

/**
 * The configuration for a client, with a connection string in the form that `pg` reads. `pg` hides the password of a pool,
 * so that a copy of its options would have none.
 */
export function clientConfig(connection: PostgresConnection): Readonly<Record<string, unknown>> {
  if (typeof connection === 'string') return clientConfig({ connectionString: connection })
  const { password, connectionString: text } = connection
  // `pg` has this setting of libpq only as an option.
  const bindsChannel = typeof text === 'string' && /[?&\s]channel_binding=require\b/u.test(text)
  return {
    ...(bindsChannel && { enableChannelBinding: true }),
    ...connection,
    ...(password !== undefined && { password }),
    ...(typeof text === 'string' && { connectionString: readConnectionString(text).text }),
  }
}

/** The configuration of a `pg` pool, for opening a separate connection. */
export function connectionOf(pool: PostgresPool): PostgresConnection | undefined {
  const { options } = pool as { readonly options?: PostgresConnection }
  return options
}
