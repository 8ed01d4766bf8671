import type { MessageStore } from '@litebus/core'
import type {
  ControlLog,
  OperationsStore,
  Partitions,
  RedriveAudit,
  SubscriptionStore,
  TimerStore,
} from '@litebus/core/adapter'
import type { StorePlaceOptions } from '@litebus/redrive'

/** The parts of a storage that operators use. */
export interface OperationsStorage {
  /** The inbox. */
  readonly inbox: StorePlaceOptions['store'] &
    Pick<
      MessageStore,
      'statusCounts' | 'jobs' | 'steps' | 'rerunCopies' | 'sagas' | 'partition' | 'explainError'
    >
  /** The outbox. */
  readonly outbox: OperationsStorage['inbox']
  /** Its queries; a storage without them is rejected. */
  readonly operations?: OperationsStore
  /** Its pauses; a storage without them is rejected. */
  readonly control?: ControlLog
  /** The contracts that each handler group gets. */
  readonly subscriptions?: SubscriptionStore
  /** Its schedules. */
  readonly timers?: Pick<TimerStore, 'state'>
  /** The redrive audit. @defaultValue an audit in memory */
  readonly redriveAudit?: RedriveAudit
  /** The stores of a partitioned storage, which are used instead of the members above. */
  readonly partitions?: Partitions<OperationsStorage>
  /** The options with which `combinePartitions` has made this storage. */
  readonly partitionView?: PartitionView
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
