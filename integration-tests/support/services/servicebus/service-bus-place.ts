import type { EntityOptions } from './entity.ts'

/** A Service Bus that tests may use alone: the one of this repository, or the official emulator. */
export interface ServiceBusPlace {
  /** Its counts include what is delivered and not settled. @defaultValue false */
  readonly countsHeld?: boolean
  /** The emulator has none. */
  readonly faults?: { readonly fullEntities: Set<string> }
  connectionString(): string
  createQueue(name: string, options?: EntityOptions): Promise<void> | void
  createTopic(name: string, subscriptions: Readonly<Record<string, EntityOptions>>): Promise<void> | void
  /** Deletes a queue or topic, if there is one. */
  remove(name: string): Promise<void> | void
  /** Messages of a queue, a subscription or a sub-queue, by its path. */
  counts(path: string): Promise<{ readonly ready: number }> | { readonly ready: number }
  /** Destroys the connections that are open now. */
  cutConnections(): void
  /** Ends the links that receive from a source. It exists afterwards, its messages may not. */
  endReceivers(path: string): Promise<void> | void
}
