import type { MessageStore, InboxStore } from '@litebus/core'
import type {
  ControlLog,
  OperationsStore,
  OutputStore,
  Partitions,
  RedriveAudit,
  SubscriptionStore,
  TimerStore,
  JobStore,
  LimitReader,
  SagaStore,
  StepStore,
  StreamNotes,
  WorkStore,
} from '@litebus/core/adapter'
import type { StorePlaceOptions } from '@litebus/redrive'

/** The parts of a storage that operators use. A view of several partitions has only these. */
export interface OperationsStorage {
  /** The inbox. */
  readonly inbox: OperationsStorage['outbox'] &
    Pick<InboxStore, 'partition'> & {
      readonly jobs: Pick<JobStore, 'read'> & { readonly keys: Pick<JobStore['keys'], 'read'> }
      readonly output: Pick<OutputStore, 'read'>
      readonly limits: LimitReader
      readonly steps: Pick<StepStore, 'read'>
      readonly sagas: Pick<SagaStore, 'read' | 'list' | 'listStuck' | 'jobIdsOf'>
    }
  /** The outbox. */
  readonly outbox: StorePlaceOptions['store'] & Pick<MessageStore, 'statusCounts' | 'explainError'>
  /** Its queries. */
  readonly operations: Omit<
    OperationsStore,
    'reruns' | 'families' | 'work' | 'oldestPayloadAgeMs' | 'waitsFor' | 'hasProcessor'
  > & {
    readonly work: Omit<
      WorkStore,
      'signal' | 'behindWorkflows' | 'versionUses' | 'record' | 'countBySteps' | 'countAmong' | 'bodyStarts'
    >
  }
  /** Its pauses and limits. */
  readonly control: Pick<ControlLog, 'record' | 'pauses' | 'history' | 'limits'>
  /** The contracts that each handler group gets. */
  readonly subscriptions: Pick<SubscriptionStore, 'list'> & {
    readonly streams: Pick<StreamNotes, 'list' | 'set'>
  }
  /** Its schedules. */
  readonly timers: Pick<TimerStore, 'state'>
  /** The redrive audit. @defaultValue an audit in memory */
  readonly redriveAudit?: RedriveAudit
  /** The stores of a partitioned storage, which are used instead of the members above. */
  readonly partitions?: Partitions<SingleStorage>
  /** The options with which `combinePartitions` has made this storage. */
  readonly partitionView?: PartitionView
}

/** A storage that is not partitioned, or one partition. */
export interface SingleStorage extends OperationsStorage {
  /** The inbox. */
  readonly inbox: InboxStore
  /** Its queries. */
  readonly operations: OperationsStore
  /** Its pauses and limits. */
  readonly control: ControlLog
  /** The contracts that each handler group gets. */
  readonly subscriptions: SubscriptionStore
}

/** Options of `combinePartitions`. */
export interface PartitionView {
  /**
   * Reads and changes only the messages, timers and sagas of this partition. Pauses, limits, subscriptions, erasure and the
   * list of encryption keys still cover all. @defaultValue all partitions
   */
  readonly only?: string | undefined
  /** Called for each read that leaves a partition out. @defaultValue none */
  readonly onUnavailable?: ((partition: string, error: Error) => void) | undefined
}
