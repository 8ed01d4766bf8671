import type { StreamNotes } from '../features/stream-notes.ts'

/** A handler group gets the messages of a contract. */
export interface GroupSubscription {
  /** Name of the contract. */
  readonly contract: string
  /** Name of the group, or `default`. */
  readonly group: string
  /** The group that had this handler in the previous release. */
  readonly movedFrom?: string | undefined
  /** The name from which the ids of its rows derive. It stays when the handler moves. @defaultValue the group */
  readonly lineage?: string | undefined
}

/** The content of a {@link SubscriptionStore}. */
export interface SubscriptionSnapshot {
  /** As `list` returns them. Those of one `add` have the same age. */
  readonly subscriptions: readonly (GroupSubscription & { readonly ageMs: number })[]
  /** The last `lineage` that was added for each contract and group. `remove` does not delete it. */
  readonly lineages?: readonly (GroupSubscription & { readonly lineage: string })[] | undefined
}

/** The subscriptions of all releases of a service. They stay until they are removed, also while no instance runs. */
export interface SubscriptionStore {
  /** What the service has seen of its streams. */
  readonly streams: StreamNotes
  /** All subscriptions, with the milliseconds since each was added. */
  list(): Promise<readonly (GroupSubscription & { readonly ageMs: number })[]>
  /** Reads everything in one snapshot. If an open transaction of the storage is passed, it needs no other connection. */
  read(transaction?: unknown): Promise<SubscriptionSnapshot>
  /** Adds those that are missing, and updates `movedFrom` and `lineage` of the others. */
  add(subscriptions: readonly GroupSubscription[]): Promise<void>
  /** Removes those that exist. */
  remove(subscriptions: readonly GroupSubscription[]): Promise<void>
}

/** A named service, and the signs by which to recognize rows that it stored before it had a name. */
export interface ServiceProfile {
  /** Name of the service. */
  readonly service: string
  /** The sources that it names explicitly. */
  readonly sources: readonly string[]
  /** Names of the contracts that it handles or queues locally. */
  readonly handles: readonly string[]
  /** Whether it lists handlers. Otherwise it may be one process of a service that uses more contracts. */
  readonly hasHandlers: boolean
  /** Names of the contracts that it sends or publishes through a transport. */
  readonly sends: readonly string[]
}

/** The steps by which a service takes possession of its tables at start. */
export interface ServiceClaim {
  /**
   * Before the migration: chooses between the service's own tables and those that it used without a name.
   *
   * @throws OptionsError if it cannot tell whose rows the unnamed tables have.
   */
  locate(): Promise<void>
  /**
   * After the migration: records the service as the owner.
   *
   * @throws OptionsError if another service owns the tables.
   */
  record(): Promise<void>
  /**
   * Like `record`, for a caller that only reads: it accepts tables without an owner, and writes nothing.
   *
   * @throws OptionsError if another service owns the tables.
   */
  verify(): Promise<void>
}
