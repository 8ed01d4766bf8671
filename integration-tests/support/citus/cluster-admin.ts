import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { silentLogger } from '@litebus/core'
import type { CitusStorageOptions, NodeAddress } from '@litebus/storage-citus'
import pg from 'pg'
import { eventually } from '../services/index.ts'
import type { CitusCluster } from '../services/postgres/start-citus.ts'

/** What the administrator of a cluster does. Without a node, a method acts on the coordinator. */
export class ClusterAdmin implements AsyncDisposable {
  readonly cluster: CitusCluster
  readonly #prefix = `litebus_t${randomBytes(3).toString('hex')}_`
  #schemas = 0

  constructor(cluster: CitusCluster) {
    this.cluster = cluster
  }

  /** Options with a new schema, which is dropped at the end. */
  options(partitions: number): CitusStorageOptions & { readonly schema: string } {
    const { url: connection, workerAddress } = this.cluster
    return {
      connection,
      workerAddress,
      partitions,
      schema: this.#prefix + String(this.#schemas++),
      logger: silentLogger,
    }
  }

  urlOf(node?: NodeAddress): string {
    if (node === undefined) return this.cluster.url
    const { host, port } = this.cluster.workerAddress(node)
    return Object.assign(new URL(this.cluster.url), { hostname: host, port }).href
  }

  async connect(node?: NodeAddress): Promise<pg.Client & AsyncDisposable> {
    const client = new pg.Client(this.urlOf(node)).on('error', () => undefined)
    await client.connect()
    return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() })
  }

  async query<TRow extends object>(
    text: string,
    values: unknown[] = [],
    node?: NodeAddress,
  ): Promise<TRow[]> {
    await using client = await this.connect(node)
    return (await client.query<TRow>(text, values)).rows
  }

  workers(): Promise<NodeAddress[]> {
    return this.query(
      'select nodename as host, nodeport as port from pg_dist_node where groupid <> 0 order by groupid',
    )
  }

  /** The node of a partition, by its schema. */
  async nodeOf(schema: string): Promise<NodeAddress> {
    const [node] = await this.query<NodeAddress>(
      `select nodename as host, nodeport as port from pg_dist_shard_placement join pg_dist_shard using (shardid)
      where logicalrelid = $1::regclass`,
      [`${schema}.inbox_queue`],
    )
    if (node === undefined) throw new Error(`expected a placement of ${schema}`)
    return node
  }

  /** Moves a partition, by default to the first other worker. */
  async move(
    schema: string,
    mode: 'auto' | 'block_writes' = 'block_writes',
    to?: NodeAddress,
  ): Promise<void> {
    await eventually(
      async () => {
        await this.query('call citus_cleanup_orphaned_resources()')
        assert.deepEqual(await this.query('select object_name from pg_dist_cleanup'), [])
      },
      { expectation: 'the cleanup after earlier moves', intervalMs: 500 },
    )
    const from = await this.nodeOf(schema)
    const target =
      to ?? (await this.workers()).find(({ host, port }) => host !== from.host || port !== from.port)
    await this.query('select citus_schema_move($1::regnamespace, $2, $3::int, $4)', [
      schema,
      target?.host,
      target?.port,
      mode,
    ])
  }

  /** Kills its own backend, so that the server ends all sessions and recovers from its WAL. */
  async crash(node?: NodeAddress): Promise<void> {
    await using witness = await this.connect(node)
    const ended = new Promise((resolve) => witness.once('end', resolve))
    await this.query(`copy (select) to program 'kill -9 $PPID'`, [], node).catch((error: unknown) => {
      if (error instanceof pg.DatabaseError) throw error
    })
    await ended
    await eventually(() => this.query('select', [], node), {
      expectation: 'the recovery of a node',
      timeoutMs: 60_000,
    })
  }

  /** Resolves prepared transactions, as Citus does once a minute. */
  async recover(): Promise<void> {
    for (const node of [undefined, ...(await this.workers())])
      await this.query('select recover_prepared_transactions()', [], node)
  }

  async dropSchemas(): Promise<void> {
    await this.recover()
    const schemas = await this.query<{ nspname: string }>(
      'select nspname from pg_namespace where nspname ^@ $1 order by 1 desc',
      [this.#prefix],
    )
    for (const { nspname } of schemas) await this.query(`drop schema ${nspname} cascade`)
    await this.query('call citus_cleanup_orphaned_resources()')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.dropSchemas().finally(() => this.cluster[Symbol.asyncDispose]())
  }
}
