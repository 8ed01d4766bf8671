/* Creates the pools and clients of `pg`. */
import pg from 'pg'
import { StoreUnavailableError } from '@litebus/core'
import { processWide } from '@litebus/core/adapter'
import { limitHalfClose } from '@litebus/core/internal'
import type { ResolvedOptions } from '../options.ts'
import type { PostgresPool } from '../sql/postgres-client.ts'
import { abandonStatement } from './abandon-statement.ts'
import { clientConfig, type PostgresConnection } from './connection-config.ts'
import { readConnectionString } from './connection-string.ts'
import { watchLogin } from './failed-logins.ts'

/**
 * A client of `pg` that leaves no session on the server when its login fails, or when it is ended during a statement. The
 * constructor takes a result of {@link clientConfig}, and does not connect yet.
 *
 * It returns an instance of `pg.Client`, instead of extending that class. An application may replace `pg` with a mock that
 * has no such class, so this module must not use `pg` while it is imported.
 *
 * @throws StoreUnavailableError if the connection string cannot be used.
 */
export const TidyClient = function (config: pg.ClientConfig = {}): pg.Client {
  const { connectionString: text } = config
  const fault = typeof text === 'string' ? readConnectionString(text).fault : undefined
  if (fault !== undefined) throw new StoreUnavailableError(fault)
  const client = new pg.Client(config)
  if (hasSocket(client)) keepTidy(client, config.stream)
  return client
} as unknown as new (config?: pg.ClientConfig) => TidyClient
/** An instance of `TidyClient`. */
export type TidyClient = pg.Client

/** False for the client of `pg-native`, and for mocks. */
function hasSocket(client: Partial<pg.Client>): boolean {
  return client.connection?.stream !== undefined
}

/** Makes `end` cancel the running statement first, and break off a login that is in progress. */
function keepTidy(client: pg.Client, createStream: unknown): void {
  let hasConnected = false
  watchLogin(client)
  client.once('connect', () => {
    hasConnected = true
    limitClose(client)
  })
  const end = client.end.bind(client)
  client.end = ((callback?: () => void) => {
    const ended = abandonStatement(client, { createStream }) ?? end()
    if (!hasConnected) client.connection.stream.destroy()
    if (callback === undefined) return ended
    void ended.then(callback)
    return undefined
  }) as pg.Client['end']
}

/** The driver waits for the server to close a connection, without a limit. */
function limitClose(client: pg.Client): void {
  if (hasSocket(client)) limitHalfClose(client.connection.stream)
}

/** Creates a pool of `TidyClient`, unless `connection` names another class. Its settings override `defaults`. */
export function createPool(connection: PostgresConnection, defaults: pg.PoolConfig): pg.Pool {
  const config: pg.PoolConfig = { ...defaults, ...clientConfig(connection) }
  const isTidy = config.Client === undefined && typeof pg.Client === 'function'
  if (!isTidy) return new pg.Pool(config).on('connect', limitClose)
  return new pg.Pool({ ...config, Client: TidyClient })
}

const closedOnce = processWide('postgresPoolsClosedOnce', () => new WeakSet<PostgresPool>())

/**
 * Closes the idle connections of a pool, unless it is the application's. `pg` has no method for that, but closes a
 * connection that is released with `true`. Further calls do nothing, since they show that the pool is still needed.
 */
export async function closeIdle(source: {
  readonly pool: PostgresPool
  readonly ownsPool: boolean
}): Promise<void> {
  if (!source.ownsPool || closedOnce.has(source.pool)) return
  closedOnce.add(source.pool)
  const pool = source.pool as Pick<pg.Pool, 'idleCount' | 'connect'>
  for (let left = pool.idleCount; left > 0; left--) (await pool.connect()).release(true)
}

/** Creates the client that a pool with these settings would create. */
export function createClient(connection: PostgresConnection): pg.Client {
  const config: pg.PoolConfig = clientConfig(connection)
  const Client = (config.Client ?? TidyClient) as typeof TidyClient
  return new Client(config)
}

/** The application's pool, or a new one that the storage has to end. */
export function openPools(resolved: ResolvedOptions): {
  readonly pool: PostgresPool
  readonly ownPool: pg.Pool | undefined
} {
  const { pool, connection = {} } = resolved
  if (pool !== undefined) return { pool, ownPool: undefined }
  const ownPool = createPool(connection, { application_name: 'litebus', ...connectionTimeouts(resolved) })
  return { pool: ownPool, ownPool }
}

/**
 * The pool replaces broken idle connections, but an unhandled error event would crash the process, even while the pool
 * ends after the storage. One listener is enough, whether the application's or another storage's.
 */
export function ignoreIdleErrors(pool: PostgresPool): void {
  if (pool.listenerCount?.('error') === 0) pool.on?.('error', () => undefined)
}

/** A client outside the pool, not yet connected. */
export function openClient(connection: PostgresConnection, resolved: ResolvedOptions): pg.Client {
  return new TidyClient({ ...connectionTimeouts(resolved), ...clientConfig(connection) })
}

/** Connect timeout and TCP keepalive, so that the driver drops connections that hang or die silently. */
function connectionTimeouts({ connectTimeoutMs }: ResolvedOptions): pg.ClientConfig {
  return { connectionTimeoutMillis: connectTimeoutMs, keepAlive: true }
}
