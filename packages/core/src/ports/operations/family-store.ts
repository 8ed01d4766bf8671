import type { JobRecord } from '../features/job-store.ts'
import type { Rerun } from './rerun-store.ts'
import type { RepeatedStep, StepRecord } from '../features/step-record.ts'
import type { ActionNote, MessageChange } from './work-changes.ts'

/** A step without its value. */
export interface StepOutline extends Omit<StepRecord, 'value'> {
  /** Whether it has a value. */
  readonly hasValue: boolean
}

/** A row of an inbox, as a parent or a child. */
export interface FamilyMember {
  /** Id of the row. */
  readonly id: string
  /** The id that its sender gave it, if that differs. */
  readonly sourceId?: string | undefined
  /** Its contract. */
  readonly contractName: string
  /** Its tenant. */
  readonly tenantId?: string | undefined
  /** Its ordering key. */
  readonly orderingKey?: string | undefined
  /** Its correlation id. */
  readonly correlationId?: string | undefined
  /** `setAside` is a dead letter that an operator has cancelled, and `failed` any other. `cancelled` is final. */
  readonly state: 'due' | 'delayed' | 'leased' | 'setAside' | 'failed' | 'succeeded' | 'cancelled'
  /** The row that has replaced it in another group, or in a rerun. */
  readonly movedTo?: string | undefined
  /** Whether an erasure has removed its payload. */
  readonly isErased: boolean
  /** Whether it has the rules of a workflow. @defaultValue whether a workflow has written its last step */
  readonly isWorkflow?: boolean | undefined
  /** As in `JobRecord`. Unless it is absent or `stop`, a cancellation is stored for the workflow, and does not end the row. */
  readonly onCancel?: JobRecord['onCancel']
  /** Whether a cancellation is stored that its function gets as `JOB_CANCELLED`, also after its end. @defaultValue false */
  readonly hasCancellation?: boolean | undefined
  /** The names of the signals that it has, and that no step has received. Only for an unfinished row. @defaultValue none */
  readonly unreadSignals?: readonly string[] | undefined
  /** The step whose attempt has been running for more than a second. A first attempt is not among `steps`. @defaultValue none */
  readonly runningStep?: string | undefined
  /** Its steps, by position. */
  readonly steps: readonly StepOutline[]
}

/** Makes one message run again from a step. */
export interface Rewind {
  /** The message. If it has succeeded, a copy runs, as in `RerunStore.queue`. */
  readonly id: string
  /** The row with its steps, as it was read: the message itself, or its latest copy. */
  readonly source: FamilyMember
  /** The rerun to which it belongs. */
  readonly rerun: Rerun
  /** The steps to delete. Their unfinished children are cancelled. */
  readonly removed: readonly string[]
  /** A finished step that reads its children again. */
  readonly reopened: string | undefined
  /** The positions of the signals that no step may receive again. */
  readonly usedSignals: readonly number[]
  /** Replaces `rewind` of its steps. */
  readonly repeated: readonly RepeatedStep[]
  /** The descendants to requeue. */
  readonly revived: readonly string[]
  /** The descendants that are cancelled, for the audit. */
  readonly cancelled: readonly string[]
}

/** Lets operators see and change parents and their child jobs together. */
export interface FamilyStore {
  /** Reads the rows that exist. */
  read(ids: readonly string[]): Promise<readonly FamilyMember[]>
  /** The rows that have one of these ids among the children of their steps. */
  parentsOf(ids: readonly string[]): Promise<readonly string[]>
  /** Up to `limit` rows to which a change applies, and that have steps or a parent. */
  select(change: MessageChange, limit: number): Promise<readonly string[]>
  /** Reopens the steps with failed children as a redrive does, and makes the row due, if it is waiting. */
  reopenChildren(id: string): Promise<void>
  /** Atomically changes the steps, makes the message due, and audits that. Returns false if the source has changed or is leased. */
  rewind(rewind: Rewind, note: ActionNote): Promise<boolean>
  /** Replaces or removes the value of a step. Returns false if it is no longer `former`, or the row is leased. */
  replaceValue(id: string, step: string, former: string, value: string | undefined): Promise<boolean>
}
