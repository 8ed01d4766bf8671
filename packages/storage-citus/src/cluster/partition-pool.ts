import pg from 'pg'
import { OptionsError, StoreUnavailableError, systemClock } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import type { PostgresPool } from '@litebus/storage-postgres'
import { quote, type ListenerClient } from '@litebus/storage-postgres/internal'
import type { ResolvedOptions } from '../options.ts'
import { trustMs } from '../schema/adoption.ts'
import { sharedCall } from '../shared-call.ts'
import { checkWorker } from './checks.ts'
import { configOf, nameOf, NodeClient, runOn, type ClusterNode } from './connections.ts'

/** A node with its settings. They are made once, since the pool creates clients where an error could not be caught. */
interface Target extends ClusterNode {
  readonly config: pg.ClientConfig
}

/** Where a client is connected, and the epoch that it has last seen there. */
interface Session {
  readonly node: ClusterNode
  epoch?: string
}

const longestEndMs = 1000

/**
 * Connections that follow a partition. One is handed out only if its node has had the partition within the last
 * {@link trustMs}. The coordinator is asked only after a failure, so work continues while it is down.
 */
export class PartitionPool implements PostgresPool {
  readonly #options: ResolvedOptions
  readonly #schema: string
  readonly #pool: pg.Pool
  readonly #sessions = new WeakMap<object, Session>()
  readonly #relocate: () => Promise<void>
  #node: Target | undefined
  #epoch: string | undefined
  #confirmedAt = -Infinity
  #listener: pg.Client | undefined

  /** Connects when it is first used. */
  constructor(options: ResolvedOptions, schema: string, locate: () => Promise<ClusterNode>) {
    this.#options = options
    this.#schema = schema
    this.#relocate = sharedCall(async () => {
      this.#follow(await locate())
    })
    const current = (): Target => this.#current()
    const sessions = this.#sessions
    class Client extends NodeClient {
      constructor() {
        super(current().config)
        sessions.set(this, { node: current() })
      }
    }
    this.#pool = new pg.Pool({ ...configOf(options), Client }).on('error', () => undefined)
  }

  /** The size, which the storage divides among its handlers. */
  get options(): { readonly max: number } {
    return { max: this.#pool.options.max }
  }

  /** As in `pg.Pool`. */
  get waitingCount(): number {
    return this.#pool.waitingCount
  }

  /** As in `pg.Pool`. */
  get idleCount(): number {
    return this.#pool.idleCount
  }

  /** Changes with each move. */
  get epoch(): string | undefined {
    return this.#epoch
  }

  /** Checks a client out. */
  connect(callback: Parameters<PostgresPool['connect']>[0]): void {
    this.#acquire().then(
      (client) => {
        callback(undefined, client)
      },
      (error: unknown) => {
        // A node that has become unfit is an outage, and no fault of the message at hand.
        callback(
          error instanceof OptionsError
            ? new StoreUnavailableError(error.message, { cause: error })
            : (error as Error),
          undefined,
        )
      },
    )
  }

  /** A client for notifications. It ends with a move, since its locks and registrations stay behind. */
  openListener(): ListenerClient {
    return (this.#listener = new NodeClient(this.#current().config))
  }

  /** Closes idle connections now, and the others when they are released. */
  end(): Promise<void> {
    return withTimeoutOr(this.#pool.end(), { clock: systemClock, limitMs: longestEndMs }, undefined)
  }

  /** Repeats only if the partition has moved meanwhile, or to discard the connections to its former node. */
  async #acquire(): Promise<pg.PoolClient> {
    if (this.#node === undefined) await this.#relocate()
    for (;;) {
      const node = this.#node
      let client: pg.PoolClient | undefined
      try {
        client = await this.#pool.connect()
        const session = this.#sessions.get(client)
        if (session !== undefined && session.node === this.#node) {
          if (session.epoch !== this.#epoch || performance.now() - this.#confirmedAt >= trustMs)
            await this.#confirm(client, session)
          return client
        }
        client.release(true)
      } catch (error) {
        client?.release(true)
        if (node === this.#node && !this.#pool.ending) await this.#relocate().catch(() => undefined)
        if (node === this.#node) throw error
      }
    }
  }

  async #confirm(client: pg.PoolClient, session: Session): Promise<void> {
    const { connectTimeoutMs } = this.#options
    const run = runOn(client, connectTimeoutMs)
    if (session.epoch === undefined) {
      await checkWorker(run, client, session.node)
      // Citus hides shards in `pg_class`, from which the store estimates its backlog.
      await run('set citus.override_table_visibility = off', [])
    }
    const sentAt = performance.now()
    const [row] = await run(
      `set transaction isolation level read committed; set local lock_timeout = ${connectTimeoutMs.toFixed()};
      select ${quote(this.#schema)}.citus_adopt()::text`,
      [],
    )
    session.epoch = String(row?.[0])
    if (session.node !== this.#node || sentAt < this.#confirmedAt) return
    if (this.#epoch !== undefined && this.#epoch !== session.epoch) this.#endListener()
    this.#epoch = session.epoch
    this.#confirmedAt = sentAt
  }

  #follow(node: ClusterNode): void {
    const former = this.#node
    if (former?.group === node.group && nameOf(former) === nameOf(node)) return
    this.#node = { ...node, config: configOf(this.#options, node) }
    if (former === undefined) return
    this.#options.logger.info('a partition has moved', { schema: this.#schema, worker: nameOf(node) })
    this.#endListener()
  }

  #endListener(): void {
    this.#listener?.connection.stream.destroy()
  }

  #current(): Target {
    if (this.#node !== undefined) return this.#node
    throw new StoreUnavailableError(`The node of schema "${this.#schema}" is not known yet`)
  }
}
