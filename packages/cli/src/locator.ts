import { isLiteBusError } from '@litebus/core'
import { definedOptions } from '@litebus/core/internal'
import { combinePartitions } from '@litebus/operations'
import { checkServiceName, locateService } from './catalog.ts'
import { loadStorage, type ExportedStorage } from './exported-storage.ts'
import type { PartitionStore } from './partitions/storage.ts'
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

  /** Adds the schema or table prefix of the service. For a module, it replaces `database` with `exported`. */
  async locate(settings: Settings): Promise<Settings> {
    const given = await this.#open(settings)
    if (given === undefined) return locateService(settings)
    this.#opened.add(given)
    const exported = await (given.partitions === undefined
      ? this.#single(given, settings)
      : this.#combined(given.partitions, settings))
    const located = { ...settings, exported }
    delete located.database
    return located
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const storage of [...this.#opened].reverse())
      await Promise.allSettled([storage[Symbol.asyncDispose]?.()])
  }

  /** Undefined for a database URL, which each command opens itself. */
  async #open(settings: Settings): Promise<ExportedStorage | undefined> {
    const { storage: path, partition, schema, tablePrefix } = settings
    if (path === undefined && partition !== undefined)
      throw new UsageError('expected --storage MODULE with --partition, found none')
    if (path === undefined) return undefined
    if ((schema ?? tablePrefix) !== undefined)
      throw new UsageError(
        'expected no --schema or --table-prefix with --storage, found one: set it in the module',
      )
    return loadStorage(path)
  }

  async #single(given: ExportedStorage, { partition, service }: Settings): Promise<ExportedStorage> {
    if (partition !== undefined)
      throw new UsageError(
        'expected a partitioned storage for --partition, found a single one: omit the option',
      )
    // The members are named, since a spread of the instance of a class would lose its getters.
    const { inbox, outbox, operations, control, subscriptions, timers, redriveAudit, schema, claim } =
      await this.#ofService(given, service)
    const optional = definedOptions<Pick<ExportedStorage, 'redriveAudit' | 'schema' | 'claim'>>({
      redriveAudit,
      schema,
      claim,
    })
    return { inbox, outbox, operations, control, subscriptions, timers, ...optional }
  }

  async #combined(
    given: NonNullable<ExportedStorage['partitions']>,
    { partition: only, service }: Settings,
  ): Promise<ExportedStorage> {
    const stores = [...given.stores].map(
      async ([name, store]) => [name, await this.#ofService(store, service)] as const,
    )
    const partitions = { ...given, stores: new Map(await Promise.all(stores)) }
    const onUnavailable = (name: string, { message }: Error): void => {
      if (this.#unavailable.has(name)) return
      this.#unavailable.add(name)
      this.#terminal.err(plain(`Warning: partition ${name} is unavailable, and is left out: ${message}`))
    }
    return { ...combinePartitions({ partitions }, { only, onUnavailable }), partitions }
  }

  async #ofService<Store extends ExportedStorage | PartitionStore>(
    store: Store,
    service: string | undefined,
  ): Promise<Store> {
    if (service === undefined || store.forService === undefined) return store
    checkServiceName(service)
    const own = store.forService({ service, sources: [], handles: [], sends: [], hasHandlers: true }) as Store
    this.#opened.add(own)
    await own.claim?.locate().catch((error: unknown) => {
      // The command reports it.
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) throw error
    })
    return own
  }
}
