import type { Axis, MessageState } from '../../api/messages/message-state.ts'
import type { SagaKey } from '../features/saga-store.ts'
import type { TimerKey } from '../features/timer-store.ts'
import type { NewSignal, SignalOutcome } from '../features/workflow-store.ts'
import type { ListPosition, ListRange } from './list-range.ts'
import type { WorkFilter } from './work-lists.ts'

/** A change to the messages of a filter. `runNow` also ends the backoff of their steps. `retry` requeues dead letters. */
export type MessageChange = {
  readonly axis: Axis
  readonly filter: WorkFilter
  /** Leaves out the messages that were stored, or have ended, after this millisecond. */
  readonly storedBy?: Date
  /** Leaves out the messages in other states. */
  readonly states?: readonly MessageState[] | undefined
  /** The descendants that end with each message. They are audited with it. */
  readonly descendants?: ReadonlyMap<string, readonly string[]>
  /** Makes `cancel` set aside also the jobs and descendants that would clean up, instead of storing their cancellation. */
  readonly skipsCleanup?: boolean | undefined
} & (
  | { readonly action: 'runNow' | 'cancel' | 'skip' | 'purge' | 'retry' }
  | { readonly action: 'correct'; readonly body: Uint8Array }
)

/** A change to a pending timer, a running saga, a schedule or a subscription. */
export type ServiceChange =
  | { readonly action: 'moveTimer'; readonly timer: TimerKey; readonly to: Date }
  | { readonly action: 'cancelTimer'; readonly timer: TimerKey }
  | { readonly action: 'endSaga'; readonly instance: SagaKey; readonly freeKey?: boolean | undefined }
  | { readonly action: 'runSchedule'; readonly name: string; readonly expression: string }
  | { readonly action: 'unsubscribe'; readonly contract: string; readonly group: string }

/** Who makes a change, and why. */
export interface ActionNote {
  /** Who makes it. */
  readonly actor: string
  /** Why. */
  readonly reason: string
  /** What was selected, in words. */
  readonly subject: string
  /** A UUID that the batches of one action share. */
  readonly actionId?: string | undefined
}

/** Makes the changes of operators, each together with its audit record. */
export interface WorkChanges {
  /** Atomically stores and audits the signal of an operator. */
  signal(signal: NewSignal, note: ActionNote): Promise<SignalOutcome | 'full'>
  /** The number of messages, timers, schedules or subscriptions to which a change applies. */
  preview(change: MessageChange | ServiceChange): Promise<number>
  /**
   * Atomically changes and audits a range of the messages to which a change applies. Without `next`, none are left.
   * `cancel` and `purge` take the newest first, and the others the oldest.
   *
   * With `total`, the batches of one `actionId` take turns, and together change no more than that many selected messages.
   */
  changeMessages(
    change: MessageChange,
    note: ActionNote,
    range: ListRange & { readonly total?: number | undefined },
  ): Promise<{
    readonly ids: readonly string[]
    readonly next?: ListPosition | undefined
    /** Those of `ids` whose cancellation is stored. They run again to clean up. */
    readonly cleaningUp?: readonly string[]
  }>
  /** Atomically makes and audits a change. Returns false if its object does not exist. */
  changeService(change: ServiceChange, note: ActionNote): Promise<boolean>
}
