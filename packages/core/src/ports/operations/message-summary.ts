import type { Priority } from '../../api/messages/priority.ts'
import type { Axis, MessageState } from '../../api/messages/message-state.ts'
import type { FailureRecord } from '../queue/lease.ts'
import type { CurrentStep } from '../features/step-record.ts'

/**
 * How a message has ended. Each ended message has exactly one outcome. Minor releases may add values.
 *
 * - `succeeded`: its handler has returned.
 * - `failed`: it is a dead letter because its handler has failed.
 * - `cancelled`: a cancellation has ended it for good, or an operator has set it aside.
 * - `succeededAfterCancel`: its workflow was cancelled, but has returned, as it does if a step with `mustFinish` completes the work.
 * - `failedAfterCancel`: its workflow was cancelled, and has then become a dead letter.
 *
 * A workflow's cancellation is stored with its steps. Once those are deleted, `succeededAfterCancel` becomes `succeeded`.
 */
export type MessageOutcome =
  'succeeded' | 'failed' | 'cancelled' | 'succeededAfterCancel' | 'failedAfterCancel'

/** A stored message without its payload and headers. After retention, only its id, contract, tenant and times remain. */
export interface MessageSummary {
  /** The store that has it. */
  readonly axis: Axis
  /** Its id in that store. */
  readonly id: string
  /** Name of its contract. */
  readonly contractName: string
  /** Version of its contract. */
  readonly contractVersion: number
  /** Its handler group, or `default`. */
  readonly group: string
  /** For a command in the outbox, the service to which it goes. */
  readonly receiver?: string
  /** For an event in the outbox, its stream. */
  readonly stream?: string
  /** Its tenant. */
  readonly tenantId?: string
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** Its ordering key. */
  readonly orderingKey?: string
  /** Absent for `normal`. */
  readonly priority?: Priority
  /** What limits count it under, if not its tenant. */
  readonly limitKey?: string
  /** Its correlation id. */
  readonly correlationId?: string
  /** Id of the message that caused it. */
  readonly causationId?: string
  /** The sender's id, if it is stored under another one. */
  readonly sourceId?: string
  /** Set if it is the copy that a rerun has made. */
  readonly rerunId?: string
  /** Its idempotency key. */
  readonly idempotencyKey?: string
  /** Its processing state. A job that a cancellation has ended for good has the state `succeeded`; see `outcome`. */
  readonly state: MessageState
  /** How it has ended. Absent while it is unfinished. Only lists and searches set it. */
  readonly outcome?: MessageOutcome
  /** Where its workflow stands, unless it has succeeded. A search by text leaves it out. */
  readonly step?: CurrentStep
  /** Attempts since the last redrive; 0 once it has succeeded. */
  readonly attempts: number
  /** When it was stored. */
  readonly createdAt: Date
  /** When it is due, if it is waiting. */
  readonly dueAt?: Date
  /** When it succeeded or was dead-lettered. */
  readonly endedAt?: Date
  /** The last 20 failed attempts, oldest first. They are deleted when it succeeds. */
  readonly failures: readonly FailureRecord[]
  /** Size of its payload; absent if retention has deleted it. */
  readonly bytes?: number
}
