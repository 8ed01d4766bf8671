/** A handler group gets the messages of a contract. */
export interface GroupSubscription {
  /** Name of the contract. */
  readonly contract: string
  /** Name of the group, or `default`. */
  readonly group: string
  /** The group that had this handler in the previous release. */
  readonly movedFrom?: string | undefined
}

/** The subscriptions of all releases of a service. They stay until they are removed, also while no instance runs. */
export interface SubscriptionStore {
  /** All subscriptions, with the milliseconds since each was added. */
  list(): Promise<readonly (GroupSubscription & { readonly ageMs: number })[]>
  /** Adds those that are missing, and updates `movedFrom` of the others. */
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
}
