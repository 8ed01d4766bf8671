import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, it } from '@jest/globals'
import {
  busStorageConformance,
  dedupConformance,
  operationsConformance,
  registerSuite,
  storeConformance,
  type Scope,
} from '@litebus/conformance'
import { systemClock } from '@litebus/core'
import { citusStorage, type CitusStorageOptions, type NodeAddress } from '@litebus/storage-citus'
import type { PostgresStorage } from '@litebus/storage-postgres'
import {
  postgresBinding,
  postgresBusBinding,
  postgresDedupBinding,
  postgresOperationsBinding,
} from '../../../../packages/storage-postgres/test/postgres-fixture.ts'
import { ClusterAdmin } from '../../../support/citus/cluster-admin.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

interface Installed {
  readonly options: CitusStorageOptions
  readonly node: NodeAddress
  readonly emptySql: string
}

await describeWithServices('a partition that Citus has moved', ['startCitus'], ({ startCitus }) => {
  let admin: ClusterAdmin
  // An installation takes seconds, so cases reuse them.
  const free: Installed[] = []
  beforeAll(async () => {
    admin = new ClusterAdmin(await startCitus())
    free.push(await install(), await install())
  }, 600_000)
  afterAll(() => admin[Symbol.asyncDispose](), 120_000)

  async function install(): Promise<Installed> {
    const options = admin.options(1)
    const schema = `${options.schema}_p0`
    await using storage = citusStorage(options)
    await storage.schema.migrate()
    await storage.partitions.stores.get('p0')?.inbox.probe()
    await admin.move(schema, 'auto')
    await storage.partitions.stores.get('p0')?.inbox.probe()
    const tables = await admin.query<{ value: string }>(
      `select value from ${options.schema}.citus_layout, json_each_text(relocations)
      where key !~ '^(citus_.*|migration|saga_report_plain)$|_(seq|sequence|generation|sought)$'`,
    )
    const statements = tables.map(({ value }) => `delete from ${value}`)
    const emptySql = ['set session_replication_role = replica', ...statements].join(';')
    return { options, node: await admin.nodeOf(schema), emptySql }
  }

  async function open(scope: Scope) {
    const installed = free.shift() ?? (await install())
    const { options, node, emptySql } = installed
    scope.defer(() => void free.push(installed))
    await admin.query(emptySql, [], node)
    const another = async (changes: Partial<CitusStorageOptions> = {}) => {
      const { stores } = scope.use(citusStorage({ ...options, ...changes })).partitions
      const store = stores.get('p0') as PostgresStorage
      await store.inbox.schemaInfo()
      return store
    }
    const storage = await another()
    const withoutTransaction = async () => scope.use(await admin.connect(node))
    return {
      ...storage,
      storage,
      another,
      withoutTransaction,
      async begin() {
        const transaction = await withoutTransaction()
        await transaction.query('begin')
        const end = async (how: string): Promise<void> => {
          await transaction.query(how)
        }
        return { transaction, commit: () => end('commit'), rollback: () => end('rollback') }
      },
      pass: (ms: number) => sleep(ms),
      now: () => performance.now(),
      skewed: (ms: number) => another({ clock: { ...systemClock, now: () => systemClock.now() + ms } }),
      async disconnectable() {
        const { workerAddress } = admin.cluster
        const proxy = scope.use(await startTcpProxy(workerAddress(node)))
        const { hostname: host, port } = new URL(proxy.through(admin.urlOf(node)))
        return {
          ...(await another({
            ownerTimeoutMs: 1000,
            workerAddress: (listed) =>
              admin.urlOf(listed) === admin.urlOf(node)
                ? { host, port: Number(port) }
                : workerAddress(listed),
          })),
          disconnect() {
            proxy.refuse()
            proxy.cut()
          },
          reconnect() {
            proxy.accept()
          },
        }
      },
    }
  }

  const adapter = 'citus'
  for (const suite of [
    storeConformance({ ...postgresBinding(adapter), open }),
    busStorageConformance({ ...postgresBusBinding, adapter, open }),
    operationsConformance({ ...postgresOperationsBinding, adapter, open }),
    dedupConformance({
      ...postgresDedupBinding(),
      adapter,
      async open(scope) {
        const opened = await open(scope)
        return {
          ...opened,
          store: opened.dedup,
          another: async () => (await opened.another()).dedup,
          skewed: async (ms) => (await opened.skewed(ms)).dedup,
        }
      },
    }),
  ])
    registerSuite(suite, { describe, it })
})
