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
  readonly instances?: InstanceRegistry
  /** The contracts that each handler group gets. */
  readonly subscriptions?: SubscriptionStore
  /** Timers and schedules of the inbox. */
  readonly timers?: TimerStore<TTransaction>
  /** The audit of `@litebus/redrive`. */
  readonly redriveAudit?: RedriveAudit
  /** Creates the tables of a service. */
  readonly schema?: { migrate(): Promise<unknown> }
  /** The storage of a named service. */
  forService?(profile: ServiceProfile): StorageUnderTest<TTransaction> & { readonly claim?: ServiceClaim }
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
  /** It has `transaction`. @defaultValue false */
  readonly transaction?: boolean
  /** It has `savepoint`. @defaultValue false */
  readonly savepoint?: boolean
  /** The inbox has `completeIn`. @defaultValue false */
  readonly completeIn?: boolean
  /** Inbox and outbox have `ownsTransaction`. @defaultValue false */
  readonly ownsTransaction?: boolean
  /** The inbox has `completeBatchInTransaction`. @defaultValue false */
  readonly batchCompletion?: boolean
  /** The inbox has groups and `forward`. @defaultValue false */
  readonly forward?: boolean
  /** The inbox has `jobs`. @defaultValue false */
  readonly jobs?: boolean
  /** The inbox has `steps`. @defaultValue false */
  readonly steps?: boolean
  /** Those have `workflows`. @defaultValue false */
  readonly workflows?: boolean
  /** Those have `lifetime` and `closeSignals`, and apply `keepIfFailed`. @defaultValue false */
  readonly workflowLifetime?: boolean
  /** That `lifetime` has `peek`. @defaultValue false */
  readonly workflowPeek?: boolean
  /** The inbox has `sagas`. @defaultValue false */
  readonly sagas?: boolean
  /** The inbox has groups and `runGroupRetention`. @defaultValue false */
  readonly groupRetention?: boolean
  /** The inbox has `chores`. @defaultValue false */
  readonly chores?: boolean
  /** The inbox has `partition`. @defaultValue false */
  readonly partitions?: boolean
  /** It has `forService`. @defaultValue false */
  readonly forService?: boolean
  /** It has `instances`. @defaultValue false */
  readonly instances?: boolean
  /** It has `subscriptions`. @defaultValue false */
  readonly subscriptions?: boolean
  /** Its subscriptions have `read`, which returns lineages. @defaultValue false */
  readonly lineages?: boolean
  /** Its subscriptions have `streams`. @defaultValue false */
  readonly streamNotes?: boolean
  /** It has `timers`. @defaultValue false */
  readonly timers?: boolean
  /** Its timers apply `FireOptions`, and the inbox has `startTimers`. @defaultValue false */
  readonly startTimers?: boolean
  /** Its timers apply `TimerCall`, and the inbox has `forgetTimerCalls`. @defaultValue false */
  readonly timerCalls?: boolean
  /** Its timers have `countPending`. @defaultValue false */
  readonly countTimers?: boolean
  /** Its timers have `prune`. @defaultValue false */
  readonly pruneTimers?: boolean
  /** Its timers have `appliesRules`. @defaultValue false */
  readonly timerRules?: boolean
  /** Its timers have `trigger`. @defaultValue false */
  readonly timerTriggers?: boolean
  /** It has `advanceTime`. @defaultValue false */
  readonly advanceTime?: boolean
  /** It has `redriveAudit`. @defaultValue false */
  readonly redriveAudit?: boolean
  /** Its audit has `setOutcome`. @defaultValue false */
  readonly redriveOutcomes?: boolean
}
