import type { Logger, MessageStore, InboxStore } from '@litebus/core'
import {
  type ControlLog,
  type DedupStore,
  type InstanceRegistry,
  type OperationsStore,
  type RedriveAudit,
  type ServiceClaim,
  type ServiceProfile,
  type SubscriptionStore,
  type TimerStore,
} from '@litebus/core/adapter'
import type { SchemaManager } from './schema/schema-manager.ts'
import type { PostgresTransaction } from './sql/postgres-client.ts'

/** Inbox and outbox on PostgreSQL. */
export interface PostgresStorage extends AsyncDisposable {
  /** Store of the inbox. */
  readonly inbox: InboxStore<PostgresTransaction>
  /** Store of the outbox. */
  readonly outbox: MessageStore<PostgresTransaction>
  /** Deduplication for consumers without an inbox. */
  readonly dedup: DedupStore<PostgresTransaction>
  /** The redrive audit, written by `@litebus/redrive`. */
  readonly redriveAudit: RedriveAudit
  /** The buses that use this schema. */
  readonly instances: InstanceRegistry
  /** The pauses of handler groups. */
  readonly control: ControlLog
  /** The queries of `@litebus/operations`. */
  readonly operations: OperationsStore
  /** The contracts that each handler group gets. */
  readonly subscriptions: SubscriptionStore
  /** Runs `work` in a READ COMMITTED transaction: committed when it resolves, rolled back when it throws. */
  transaction<T>(work: (transaction: PostgresTransaction) => Promise<T>): Promise<T>
  /**
   * Returns the storage of a named service, on the same pool. A bus calls this method. Without an explicit
   * `schema` or `tablePrefix`, the storage uses the schema `litebus_<service>`, or `litebus` if the service
   * stored messages there before it had a name.
   */
  forService(profile: ServiceProfile): PostgresStorage & { readonly claim: ServiceClaim }
  /** Timers and schedules of the inbox. */
  readonly timers: TimerStore<PostgresTransaction>
  /** For the test bus: makes all inbox messages and timers due this much earlier. */
  advanceTime(ms: number): Promise<void>
  /** Installs, migrates and validates the schema, and returns the SQL of its migrations for review. */
  readonly schema: SchemaManager
  /** Runs `work` in a savepoint of a transaction that the storage has opened. For any other, it returns undefined. */
  savepoint<T>(transaction: PostgresTransaction, work: () => Promise<T>): Promise<T> | undefined
  /** Makes a storage without the option `logger` write to that of its bus. A bus calls this method. */
  adoptLogger(logger: Logger): void
  /** Closes the idle connections of a pool that the storage has created. A bus calls this method. */
  closeIdleConnections(): Promise<void>
  /** Closes the listening connection, and the pool if the storage has created it. Idempotent. */
  close(): Promise<void>
}
