import type { Priority, StoredMessage } from '@litebus/core'
import {
  bodyDigest,
  type CurrentStep,
  type KeyEntry,
  type OutputEntry,
  type RerunTerms,
  type Timing,
  type FailureRecord,
  type MessageState,
  type RefundedRun,
  type SignalRecord,
  type StepRecord,
  type WorkflowTerms,
} from '@litebus/core/adapter'
import { type WorkflowRecord, cancelledByOperator, limitKeyOf, onCancelOf } from '@litebus/core/internal'

/** Where a row is; a message is in exactly one place. */
type RowLocation = 'queue' | 'dead' | 'done' | 'gone'

/** One message with everything that changes about it. */
export interface Row {
  readonly sequence: number
  readonly createdAt: number
  message: StoredMessage
  payload: 'stored' | 'deleted'
  /** Set when the payload is deleted or corrected. */
  bodyDigest: string | undefined
  /** The body before its first correction. */
  originalBody?: Uint8Array | undefined
  /** Whether it is a dead letter that an operator has skipped or cancelled, or whose key continues for a saga. */
  isSetAside?: boolean
  /** Whether the application has cancelled it. */
  isCancelled?: boolean
  /** Whether it ends as cancelled once it has neither a lease nor an unfinished child. */
  isStopping?: boolean | undefined
  /** Tells a postponed row, which has used no attempt, from a delayed one. */
  wasReleased?: boolean
  refundedRuns?: Partial<Record<RefundedRun, number>> | undefined
  progress?: string | undefined
  output?: OutputEntry[] | undefined
  /** Its business keys, once it is indexed. */
  keys?: readonly KeyEntry[] | undefined
  result?: string | undefined
  resultVersion?: number | undefined
  /** Whether `movedTo` is the copy of a rerun. */
  wasRerun?: boolean
  rerunTerms?: RerunTerms | undefined
  currentStep?: CurrentStep | undefined
  timing?: Timing
  movedTo?: string | undefined
  /** Once its payload is deleted: the message whose handler has sent it. */
  senderId?: string | undefined
  steps?: Map<string, StepRecord> | undefined
  /** Whether a group may have tickets of its steps. */
  hasTickets?: boolean
  /** Whether a step with a `writer` was saved. */
  hasWriter?: boolean | undefined
  /** Present once a workflow has opened it, or has written one of its steps. */
  workflow?: Workflow | undefined
  /** See `OpenedJob`. */
  parentOnCancel?: WorkflowTerms['onCancel']
  /** Whether it has left the lane of its ordering key for good. */
  isKeyReleased?: boolean | undefined
  /** Whether the operator who has set it aside has chosen that its descendants do not clean up. */
  skipsCleanup?: boolean | undefined
  /** When it last left the queue, by `AxisState.instant`. */
  leftAt?: number
  /** By their id. One whose transaction is open has `isPending`. */
  signals?:
    Map<string, SignalRecord & { isPending: boolean; isDiscarded?: boolean; isOptional?: true }> | undefined
  /** The job that its end wakes, or its redrive or purge if it is set aside. */
  parent?: Row | undefined
  /** Resolves when the transaction of `completeIn` has ended. */
  completing?: Promise<void> | undefined
  place: RowLocation
  dueAt: number
  /** The row's place in the line. */
  queuedAt: number
  /** Orders the rows that have the same place in the line. */
  ticket: number
  /** The runs that its key has had in its current turn. */
  turnRuns?: number
  attempts: number
  lease: RowLease | undefined
  /** The lost lease of a row without an ordering key: until the next lease, its owner can still settle or renew it. */
  lostLease: RowLease | undefined
  /** Consecutive lost leases. */
  losses: number
  firstFailureAt: number | undefined
  failures: readonly FailureRecord[]
  endedAt: number | undefined
}

/** What is recorded for the job of a workflow. */
interface Workflow extends WorkflowRecord {
  /** The names of the signals that it refuses, by the step that has closed them. */
  closedSignals?: Map<string, readonly string[]>
}

/** One owner's lease on a row. */
interface RowLease {
  readonly owner: string
  readonly generation: string
  expiresAt: number
}

/** Tenant of a row, the unscoped partition being the empty string. */
export function tenantOf(row: Row): string {
  return row.message.tenantId ?? ''
}

/** What limits and turns count a row under: its `limitKey`, or else its tenant. */
export function turnOf(row: Row): string {
  return limitKeyOf(row.message)
}

/** The current step of a row that has not succeeded. */
export function currentStepOf({ place, currentStep }: Row): CurrentStep | undefined {
  return place === 'done' ? undefined : currentStep
}

/** The steps of a row, by position. */
export function stepsOf(row: Row | undefined): StepRecord[] {
  return [...(row?.steps?.values() ?? [])].sort((a, b) => a.position - b.position)
}

/** Whether a cancellation is stored for a row, instead of ending it. */
export function cleansUp(row: Row): boolean {
  return row.place === 'queue' && (onCancelOf(row) ?? 'stop') !== 'stop'
}

/** Priority of a row. */
export function priorityOf(row: Row): Priority {
  return row.message.priority ?? 'normal'
}

/** The state of a row, as the `MessageStore` interface names it. */
export function stateOf(row: Row, now: number): MessageState {
  if (row.place === 'done') return 'succeeded'
  if (row.place === 'dead') return 'parked'
  if (isHeld(row, now)) return 'leased'
  return row.attempts > 0 ? 'retryScheduled' : 'awaiting'
}

/** Whether a row is under a lease that has not expired. */
export function isHeld(row: Row, now: number): boolean {
  return row.lease !== undefined && row.lease.expiresAt > now
}

/**
 * Whether a waiting message may have crashed its process. One lost lease is weak evidence, since the process was
 * usually stopped or lost for other reasons. With `maxAttempts` of 2 or less, the second attempt must already run in
 * isolation.
 */
export function isSuspect(row: Row, maxAttempts: number): boolean {
  return row.losses > (maxAttempts > 2 ? 1 : 0)
}

/** Whether a waiting row lost the lease of its last attempt. */
export function isExhausted(row: Row, maxAttempts: number): boolean {
  return row.losses > 0 && row.attempts >= maxAttempts
}

/** When a row is due: at its due time, or when its lease expires. */
export function dueAtOf(row: Row): number {
  return row.lease?.expiresAt ?? row.dueAt
}

/** Whether a row waits for a lease. */
export function isDue(row: Row, now: number): boolean {
  return dueAtOf(row) <= now
}

/** Whether a row is a dead letter because an operator has cancelled it. */
export function isCancelledByOperator({ place, failures }: Row): boolean {
  return place === 'dead' && failures.at(-1)?.code === cancelledByOperator.code
}

/** Whether a row is a workflow in a sleep, or in a wait for a signal or for children. */
export function isWaitingWorkflow({ workflow, dueAt, currentStep }: Row, now: number): boolean {
  const activity = currentStep?.activity ?? ''
  return workflow !== undefined && dueAt > now && ['sleep', 'signal', 'children'].includes(activity)
}

/** The digest with which a repeat of the row's message is compared. */
export function sentDigestOf(row: Row): string {
  return row.bodyDigest ?? row.message.inputDigest ?? bodyDigest(row.message.body)
}
