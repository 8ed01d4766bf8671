/* Creates the pools and clients of `pg`. */
import pg from 'pg'
import { StoreUnavailableError } from '@litebus/core'
import { limitHalfClose } from '@litebus/core/internal'
import type { ResolvedOptions } from '../options.ts'
import type { PostgresPool } from '../sql/postgres-client.ts'
import { abandonStatement } from './abandon-statement.ts'
import { clientConfig, type PostgresConnection } from './connection-config.ts'
import { readConnectionString } from './connection-string.ts'
import { watchLogin } from './failed-logins.ts'

/** A client that leaves no session on the server when its login fails, or when it is ended during a statement. */
export class TidyClient extends pg.Client {
  readonly #createStream: unknown
  #hasConnected = false

  /**
   * Does not connect yet. `config` is a result of {@link clientConfig}.
   *
   * @throws StoreUnavailableError if the connection string cannot be used.
   */
  constructor(config: pg.ClientConfig = {}) {
    const { connectionString: text } = config
    const fault = typeof text === 'string' ? readConnectionString(text).fault : undefined
    if (fault !== undefined) throw new StoreUnavailableError(fault)
    super(config)
    this.#createStream = config.stream
    watchLogin(this)
    this.once('connect', () => {
      this.#hasConnected = true
      // The driver waits for the server to close a connection, without a limit.
      limitHalfClose(this.connection.stream)
    })
  }

  /** Cancels the running statement first. A login that is in progress is broken off. */
  override end(): Promise<void>
  /** The same, with a callback. */
  override end(callback: (error: Error) => void): void
  override end(callback?: (error: Error) => void): Promise<void> | undefined {
    const ended = abandonStatement(this, { createStream: this.#createStream }) ?? super.end()
    if (!this.#hasConnected) this.connection.stream.destroy()
    if (callback === undefined) return ended
    void ended.then(callback as () => void)
    return undefined
  }
}

/** Creates a pool of {@link TidyClient}, unless `connection` names another class. Its settings override `defaults`. */
export function createPool(connection: PostgresConnection, defaults: pg.PoolConfig): pg.Pool {
  const config = clientConfig(connection)
  const pool = new pg.Pool({ ...defaults, ...config, Client: (config as pg.PoolConfig).Client ?? TidyClient })
  return pool.on('connect', (client: Partial<pg.Client>) => {
    // A native client has no socket.
    if (!(client instanceof TidyClient) && client.connection) limitHalfClose(client.connection.stream)
  })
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
