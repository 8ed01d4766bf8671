import type { BusStorage } from '@litebus/bus'
import { InvalidOperationError, StoreUnavailableError, type Logger } from '@litebus/core'
import { adoptLogger, shareAbsence, type ServiceClaim, type ServiceProfile } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import type { PostgresStorage, PostgresStorageOptions, PostgresTransaction } from '@litebus/storage-postgres'
import { movableStorage, schemaOfService, type Relocations } from '@litebus/storage-postgres/internal'
import type { Cluster } from './cluster/cluster.ts'
import { PartitionPool } from './cluster/partition-pool.ts'
import { deferredStorage } from './deferred-storage.ts'
import type { ResolvedOptions } from './options.ts'
import { schemaVersion, unnamedSchema } from './schema/layout.ts'
import { schemaOfPartition } from './schema/names.ts'

type Store = BusStorage<PostgresTransaction> & AsyncDisposable & { readonly claim?: ServiceClaim }

/** The storage of one partition. Closing it also closes those that `forService` has returned. */
export function partitionStore(
  options: ResolvedOptions,
  clusterOf: (schema: string) => Cluster,
  name: string,
  profile?: ServiceProfile,
): Store {
  const base = options.schema ?? (profile === undefined ? unnamedSchema : schemaOfService(profile.service))
  const cluster = clusterOf(base)
  const schema = schemaOfPartition(base, name)
  const pool = new PartitionPool(options, schema, () => cluster.locate(name))
  const owned: AsyncDisposable[] = []
  let closing: Promise<void> | undefined
  const build = (relocations: Relocations): PostgresStorage & { readonly claim?: ServiceClaim } => {
    const storage = movableStorage(
      { ...storeOptions(options), pool, schema },
      { relocations, openListener: () => pool.openListener(), epoch: () => pool.epoch },
    )
    return profile === undefined ? storage : { ...storage, claim: storage.forService(profile).claim }
  }
  const deferred = deferredStorage(build(new Map()), async () => {
    const relocations = await cluster.open(name)
    if (closing !== undefined) throw new StoreUnavailableError('The storage is closed')
    const storage = build(relocations)
    owned.push(storage)
    return storage
  })
  const close = (): Promise<void> =>
    (closing ??= Promise.allSettled(owned.map(async (one) => one[Symbol.asyncDispose]())).then(() =>
      pool.end(),
    ))
  const { claim, inbox, subscriptions } = deferred
  const store = {
    ...deferred,
    ...(claim && {
      claim: {
        locate: () => Promise.resolve(),
        record: () => claim.record(),
        verify: () => claim.verify(),
      },
    }),
    subscriptions: {
      ...subscriptions,
      // On another node, this read would abort the transaction before the write could say what is wrong.
      read: (transaction?: unknown) =>
        subscriptions.read(inbox.ownsTransaction(transaction ?? {}) ? transaction : undefined),
    },
    schema: {
      async migrate() {
        await cluster.install()
        await cluster.upgrade(name)
        return { installed: schemaVersion, expected: schemaVersion }
      },
      sql: () =>
        Promise.reject(
          new InvalidOperationError(
            'expected a storage with a migration script, found citusStorage, whose SQL depends on the ids of its shards; migrate it directly',
          ),
        ),
      validate: () => deferred.schema.validate(),
      version: async () => ({
        installed: await cluster.versionOf(name),
        expected: schemaVersion,
      }),
    },
    adoptLogger(logger: Logger) {
      adoptLogger(options.logger, logger)
    },
    forService(service: ServiceProfile) {
      const own = partitionStore(options, clusterOf, name, service)
      owned.push(own)
      return own
    },
    close,
    [Symbol.asyncDispose]: close,
  }
  shareAbsence(pool, [store.inbox, store.outbox, store.schema])
  return store
}

function storeOptions(options: ResolvedOptions): PostgresStorageOptions {
  const { maxPendingRows, ownerTimeoutMs, connectTimeoutMs, statementTimeoutMs, maintenanceTimeoutMs } =
    options
  const { logger, telemetry, clock } = options
  const timeouts = { ownerTimeoutMs, connectTimeoutMs, statementTimeoutMs, maintenanceTimeoutMs }
  return definedOptions<PostgresStorageOptions>({ ...timeouts, maxPendingRows, logger, telemetry, clock })
}
