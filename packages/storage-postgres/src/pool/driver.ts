/* Creates the pools and clients of `pg`. */
import pg from 'pg'
import { limitHalfClose } from '@litebus/core/internal'
import type { ResolvedOptions } from '../options.ts'
import type { PostgresPool } from '../sql/postgres-client.ts'
import { clientConfig, type PostgresConnection } from './connection-config.ts'

/** The application's pool, or a new one that the storage has to end. */
export function openPools(resolved: ResolvedOptions): {
  readonly pool: PostgresPool
  readonly ownPool: pg.Pool | undefined
} {
  const { pool, connection } = resolved
  if (pool !== undefined) return { pool, ownPool: undefined }
  const ownPool = openPool(connection ?? {}, resolved)
  return { pool: ownPool, ownPool }
}

/**
 * The pool replaces broken idle connections, but an unhandled error event would crash the process, even while the pool
 * ends after the storage. One listener is enough, whether the application's or another storage's.
 */
export function ignoreIdleErrors(pool: PostgresPool): void {
  if (pool.listenerCount?.('error') === 0) pool.on?.('error', () => undefined)
}

function openPool(connection: PostgresConnection, resolved: ResolvedOptions): pg.Pool {
  const pool = new pg.Pool({
    application_name: 'litebus',
    ...connectionTimeouts(resolved),
    ...clientConfig(connection),
  })
  return pool.on('connect', limitClose)
}

/** A client outside the pool, not yet connected. */
export function openClient(connection: PostgresConnection, resolved: ResolvedOptions): pg.Client {
  const client = new pg.Client({ ...connectionTimeouts(resolved), ...clientConfig(connection) })
  return client.once('connect', () => {
    limitClose(client)
  })
}

/** The driver waits for the server to close a connection, without a limit. A native client has no socket. */
function limitClose({ connection }: Partial<pg.Client>): void {
  if (connection !== undefined) limitHalfClose(connection.stream)
}

/** Connect timeout and TCP keepalive, so that the driver drops connections that hang or die silently. */
function connectionTimeouts({ connectTimeoutMs }: ResolvedOptions): pg.ClientConfig {
  return { connectionTimeoutMillis: connectTimeoutMs, keepAlive: true }
}
