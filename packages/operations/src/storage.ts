import type { MessageStore } from '@litebus/core'
import type {
  ControlLog,
  OperationsStore,
  RedriveAudit,
  SubscriptionStore,
  TimerStore,
} from '@litebus/core/adapter'
import type { StorePlaceOptions } from '@litebus/redrive'

/** The parts of a storage that operators use. */
export interface OperationsStorage {
  /** The inbox. */
  readonly inbox: StorePlaceOptions['store'] & Pick<MessageStore, 'statusCounts' | 'jobs' | 'sagas'>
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
}
