import type {
  InstanceRegistry,
  RedriveAudit,
  ServiceClaim,
  ServiceProfile,
  SubscriptionStore,
  TimerStore,
} from '@litebus/core/adapter'
import type { StoreFixture, StorePair } from '../store/store-fixture.ts'

/** A `BusStorage` of `@litebus/bus`, with its redrive audit if it has one. */
export interface StorageUnderTest<TTransaction = unknown>
  extends StorePair<TTransaction>, Partial<AsyncDisposable> {
  /** The buses that use the storage. */
  readonly instances: InstanceRegistry
  /** The contracts that each handler group gets. */
  readonly subscriptions: SubscriptionStore
  /** Timers and schedules of the inbox. */
  readonly timers: TimerStore<TTransaction>
  /** The audit of `@litebus/redrive`. */
  readonly redriveAudit?: RedriveAudit
  /** Creates the tables of a service. */
  readonly schema?: { migrate(): Promise<unknown> }
  /** The storage of a named service. */
  forService(profile: ServiceProfile): StorageUnderTest<TTransaction> & { readonly claim?: ServiceClaim }
  /** Makes inbox messages and timers due this much earlier. */
  advanceTime?(ms: number): Promise<void>
  /** Runs `work` in a transaction. */
  transaction?<T>(work: (transaction: TTransaction) => Promise<T>): Promise<T>
  /** Runs `work` inside a transaction, and undoes only its writes if it throws. */
  savepoint?<T>(transaction: TTransaction, work: () => Promise<T>): Promise<T> | undefined
}

/** The fixture of the bus storage suite. */
export interface BusStorageFixture<TTransaction = unknown> extends Pick<
  StoreFixture<TTransaction>,
  'begin' | 'withoutTransaction' | 'pass'
> {
  /** A fresh, empty storage, with its tables created. */
  readonly storage: StorageUnderTest<TTransaction>
  /** A second storage on the same data, as another process would have it. */
  another(): Promise<StorageUnderTest<TTransaction>>
}

/** The optional members that a storage has. */
export interface BusStorageCapabilities {
  /** Calls can join a transaction of the caller. @defaultValue false */
  readonly callersTransactions?: boolean
  /** It has `transaction` and `savepoint`. @defaultValue false */
  readonly transaction?: boolean
  /** The inbox has `partition`. @defaultValue false */
  readonly partitions?: boolean
  /** It has `advanceTime`. @defaultValue false */
  readonly advanceTime?: boolean
  /** It has `redriveAudit`. @defaultValue false */
  readonly redriveAudit?: boolean
}
