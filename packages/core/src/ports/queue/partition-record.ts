import type { ActionNote } from '../operations/work-changes.ts'

/** The place of a store among the partitions of its service. */
export interface PartitionPlace {
  /** The partition that this store is. */
  readonly name: string
  /** The home partition of the service. */
  readonly home: string
  /** The partitions that are known to have recorded their place, this one included. */
  readonly partitions: readonly string[]
  /** Those of the others that have not been seen with a tenant. An instance may start without them. @defaultValue none */
  readonly vacant?: readonly string[]
}

/** A page of the tenants of a partition. */
export interface TenantRange {
  /** The last tenant of the previous page. @defaultValue the first page */
  readonly after?: string | undefined
  /** The most tenants to return. A shorter page is the last. */
  readonly limit: number
  /** Only tenants whose first write was at most this long ago. It may commit much later. @defaultValue all */
  readonly withinMs?: number | undefined
}

/** What a store durably knows of being a partition. */
export interface PartitionRecord {
  /**
   * Declares, without I/O, which partition this store is meant to be. From then on, a write of messages or timers, or
   * `completeIn`, is refused unless its database has recorded that name: with `InvalidOperationError` in a caller's
   * transaction, and otherwise with `StoreUnavailableError`. A write also records its tenants for which `holds` is true.
   *
   * Without this call, `probe` rejects on a store that is one of several partitions, unless all others are vacant.
   */
  bind(name: string, holds: (tenantId: string) => boolean): void
  /** The recorded place, or undefined for a store that is no partition. */
  read(): Promise<PartitionPlace | undefined>
  /**
   * Like `read`, but without I/O unless the schema check or a query of an operator has seen that the store may be a partition.
   * With `beforeChange`, it first runs that check if the store has not passed it, and looks again if it has been idle.
   * @defaultValue `read`
   */
  readIfSeen?(options: { readonly beforeChange: boolean }): Promise<PartitionPlace | undefined>
  /**
   * Records the place of a store that has none, and the tenants of its rows except `unplacedMessages`.
   * If the store has this name and home already, adds to its `partitions`; if it has others, changes nothing. A partition is
   * `vacant` until a call lists it as not vacant. Returns the recorded place, with its lists sorted and without an empty `vacant`.
   */
  record(place: PartitionPlace): Promise<PartitionPlace>
  /** The recorded tenants, each once, in a fixed order. */
  tenants(range: TenantRange): Promise<readonly string[]>
  /** The number of waiting or leased `unplacedMessages` of each tenant that has any. @defaultValue they are listed and counted */
  countUnplaced?(): Promise<ReadonlyMap<string, number>>
  /** The given tenants that have deliveries waiting in the home partition. @defaultValue all such deliveries are listed */
  findUnplaced?(tenants: readonly string[]): Promise<readonly string[]>
  /** What `forget` would find. @defaultValue the store has no `forget` */
  stateOf?(tenantId: string): Promise<'idle' | 'notFound' | 'unfinished'>
  /** Deletes the record of a tenant, and audits that, unless it has dead letters or unfinished work. @defaultValue only erasure does */
  forget?(tenantId: string, note: ActionNote): Promise<'forgotten' | 'notFound' | 'unfinished'>
  /** Deletes a name from `partitions` or, if it is its own, the whole place, and audits that. @defaultValue partitions stay */
  remove?(name: string, note: ActionNote): Promise<void>
  /** The steps of `litebus partitions split`. @defaultValue the store cannot be split */
  readonly split?: PartitionSplit
}

/** The messages, timers and sagas of some tenants. */
export interface TenantRows {
  /** Their number. */
  readonly count: number
  /** Equal in two stores that have the same rows in the same states. */
  readonly digest: string
}

/** The steps that divide a store and a copy of it. The empty tenant stands for the rows without one, and for `unplacedMessages`. */
export interface PartitionSplit {
  /** Differs between a store and its copy, and is the same for all connections to one store. */
  identity(): Promise<string>
  /** The tenants that have rows or are recorded, in a fixed order. */
  tenants(range: Omit<TenantRange, 'withinMs'>): Promise<readonly string[]>
  /** The pairs of different tenants of which the first has a saga that waits for a job of the second. */
  links(): Promise<readonly (readonly [saga: string, job: string])[]>
  /** Reads the rows of tenants. */
  survey(tenants: readonly string[]): Promise<TenantRows>
  /** Atomically deletes the rows and records of tenants, and audits that. If they have rows with another digest, returns false instead. */
  drop(tenants: readonly string[], digest: string, note: ActionNote): Promise<boolean>
  /** Gives a copy its own place, and deletes the schedules, history, earlier audit and failures of purged messages, which its original keeps. */
  adopt(place: PartitionPlace, note: ActionNote): Promise<void>
}
