import type pg from 'pg'
import { StoreUnavailableError, systemClock } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import {
  clientConfig,
  sqlStateOf,
  statement,
  TidyClient,
  translateError,
  type Run,
} from '@litebus/storage-postgres/internal'
import type { NodeAddress, ResolvedOptions } from '../options.ts'

/** A primary node, as listed in `pg_dist_node`. */
export interface ClusterNode extends NodeAddress {
  readonly group: string
}

/** Names a node in messages. */
export function nameOf({ host, port }: NodeAddress): string {
  return `${host}:${String(port)}`
}

/** The settings of `pg` for a node, or else for the coordinator. */
export function configOf(options: ResolvedOptions, node?: NodeAddress): pg.PoolConfig {
  const config: pg.PoolConfig = {
    application_name: 'litebus',
    connectionTimeoutMillis: options.connectTimeoutMs,
    keepAlive: true,
    ...clientConfig(options.connection ?? {}),
  }
  if (node === undefined) return config
  const { host, port } = options.workerAddress?.({ host: node.host, port: node.port }) ?? node
  const { connectionString } = config
  if (connectionString === undefined) return { ...config, host, port }
  // For `pg`, the last query parameter overrides both the rest of the URL and the other settings.
  const address = new URLSearchParams({ host, port: String(port) }).toString()
  return {
    ...config,
    connectionString: connectionString + (connectionString.includes('?') ? '&' : '?') + address,
  }
}

/** A client whose loss does not end the process. */
export class NodeClient extends TidyClient {
  /** Does not connect yet. */
  constructor(config: pg.ClientConfig) {
    super(config)
    this.on('error', () => undefined)
  }
}

/** Runs statements with a timeout, after which the client has to be closed. */
export function runOn(client: PostgresTransaction, limitMs: number): Run {
  const onLate = (): Error =>
    new StoreUnavailableError(`Citus did not respond within ${String(limitMs)} ms`, { reason: 'unreachable' })
  return async (text, values) =>
    (await withTimeout(statement(client, text, values), { clock: systemClock, limitMs, onLate })).rows
}

/** Runs work on a connection of its own. An open transaction is rolled back afterwards. */
export async function withSession<T>(
  options: ResolvedOptions,
  {
    doing,
    node,
    limitMs = options.statementTimeoutMs,
  }: { readonly doing: string; readonly node?: NodeAddress; readonly limitMs?: number },
  work: (run: Run, client: pg.Client) => Promise<T>,
): Promise<T> {
  let client: pg.Client | undefined
  try {
    client = new NodeClient(configOf(options, node))
    await client.connect()
    return await work(runOn(client, limitMs), client)
  } catch (error) {
    // These sessions carry no data of the application, and only the text says what Citus has refused.
    throw translateError(error, doing, sqlStateOf(error) === undefined ? '' : `: ${(error as Error).message}`)
  } finally {
    client?.end().catch(() => undefined)
  }
}
