import pg from 'pg'
import type { MessageStore } from '@litebus/core'
import { type WorkStore, withTimeoutOr } from '@litebus/core/adapter'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import { createPool, readConnectionString } from '@litebus/storage-postgres/internal'
import type { ResolvedOptions } from './options.ts'

type Location = readonly [host: string, port: number, database: string | undefined]

/** The broker, which is an installation of the message store: a queue is a group, and a delivery is a lease. */
export interface Connection {
  readonly options: ResolvedOptions
  readonly storage: PostgresStorage
  /** The outbox, because the inbox has triggers for sagas, and reserves connections for its groups. */
  readonly store: MessageStore
  readonly work: WorkStore
  /** Each is called when an idle connection of the transport's own pool breaks. */
  readonly onLoss: Set<() => void>
  readonly location: () => Location
  close(): Promise<void>
}

/** Keeps the tables apart from those of a service in the same schema, whose deduplication our retention would end. */
const tablePrefix = 'transport_'
/** An unresponsive database keeps connections checked out. */
const closeMs = 2000

/** Connects when it is first used. */
export function openConnection(options: ResolvedOptions): Connection {
  const { schema, listen, ownerTimeoutMs, timeoutMs, logger, telemetry, clock } = options
  const onLoss = new Set<() => void>()
  let ownPool: pg.Pool | undefined
  const pool = options.pool ?? (ownPool = openPool(options))
  const storage = postgresStorage({
    pool,
    ...(listen !== undefined && { listen }),
    schema,
    tablePrefix,
    ownerTimeoutMs,
    connectTimeoutMs: timeoutMs,
    statementTimeoutMs: timeoutMs,
    logger,
    telemetry,
    clock,
  })
  ownPool?.on('error', () => {
    for (const listener of onLoss) listener()
  })
  return {
    options,
    storage,
    store: storage.outbox,
    work: storage.operations.work,
    onLoss,
    location: () => locationOf(pool),
    async close() {
      await storage.close()
      if (ownPool !== undefined) await withTimeoutOr(ownPool.end(), { clock, limitMs: closeMs }, undefined)
    },
  }
}

/** A client resolves the connection string and the environment without connecting. */
function locationOf(pool: object): Location {
  const { connectionString, host, port, database, user } = (pool as Partial<pg.Pool>).options ?? {}
  const isUsable = readConnectionString(connectionString ?? '').fault === undefined
  const client = new pg.Client({ ...(isUsable && { connectionString }), host, port, database, user })
  return [client.host, client.port, client.database]
}

function openPool({ connection = {}, timeoutMs }: ResolvedOptions): pg.Pool {
  return createPool(connection, {
    application_name: 'litebus-transport',
    max: 2,
    connectionTimeoutMillis: timeoutMs,
    keepAlive: true,
  })
}
