import { isLiteBusError } from '@litebus/core'
import { combinePartitions } from '@litebus/operations'
import { checkServiceName, locateService } from './catalog.ts'
import { loadExport } from './load-export.ts'
import type { PartitionedStorage, PartitionStore } from './partitions/storage.ts'
import type { Settings } from './settings.ts'
import { plain, type Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** Finds the tables that settings name. Disposing of it closes the storages of the modules that it has loaded. */
export class Locator implements AsyncDisposable {
  readonly #terminal: Pick<Terminal, 'err'>
  readonly #opened = new Set<Partial<AsyncDisposable>>()
  readonly #unavailable = new Set<string>()

  /** The terminal gets one warning for each partition that a read leaves out. */
  constructor(terminal: Pick<Terminal, 'err'>) {
    this.#terminal = terminal
  }

  /** Whether a read has left out a partition. */
  get isIncomplete(): boolean {
    return this.#unavailable.size > 0
  }

  /** Adds `schema` or, for a module, replaces `database` with `partitioned`. */
  async locate(settings: Settings): Promise<Settings> {
    const { storage: path, partition: only, service, schema, tablePrefix } = settings
    if (path === undefined && only === undefined) return locateService(settings)
    if (path === undefined) throw new UsageError('expected --storage MODULE with --partition, found none')
    if ((schema ?? tablePrefix) !== undefined)
      throw new UsageError(
        'expected no --schema or --table-prefix with --storage, found one: set it in the module',
      )
    const exported = ((await loadExport('storage', path)) ?? {}) as Partial<
      PartitionedStorage & AsyncDisposable
    >
    this.#opened.add(exported)
    if (exported.partitions === undefined)
      throw new UsageError(
        `expected ${path} to export a partitioned storage, found another value: for a single store, pass --database`,
      )
    const stores = [...exported.partitions.stores].map(
      async ([name, store]) => [name, await this.#ofService(store, service)] as const,
    )
    const partitions = { ...exported.partitions, stores: new Map(await Promise.all(stores)) }
    const onUnavailable = (name: string, { message }: Error): void => {
      if (this.#unavailable.has(name)) return
      this.#unavailable.add(name)
      this.#terminal.err(plain(`Warning: partition ${name} is unavailable, and is left out: ${message}`))
    }
    const located = {
      ...settings,
      partitioned: { ...combinePartitions({ partitions }, { only, onUnavailable }), partitions },
    }
    delete located.database
    return located
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const storage of [...this.#opened].reverse())
      await Promise.allSettled([storage[Symbol.asyncDispose]?.()])
  }

  async #ofService(store: PartitionStore, service: string | undefined): Promise<PartitionStore> {
    if (service === undefined || store.forService === undefined) return store
    checkServiceName(service)
    const own = store.forService({ service, sources: [], handles: [], sends: [], hasHandlers: true })
    this.#opened.add(own)
    await own.claim?.locate().catch((error: unknown) => {
      // The command reports it.
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) throw error
    })
    return own
  }
}
