import type { Axis } from '../../api/messages/message-state.ts'
import type { RateLimit } from '../queue/lease.ts'
import type { Listed, ListRange } from './list-range.ts'

/** The state that an operator has requested for a processor. Processors treat `draining` as `paused`. */
export type DesiredProcessorState = 'running' | 'paused' | 'draining'

/** Desired state of processors, shared by all instances. A processor is identified by its handler group. */
export interface ControlStore {
  /** The desired state of a processor; `running` when none was set. */
  desiredState(processor: string): Promise<DesiredProcessorState>
  /** Sets the desired state of a processor for all instances. */
  setDesiredState(processor: string, state: DesiredProcessorState): Promise<void>
  /** The contracts that an operator has paused for all processors of a store, by default the inbox. @defaultValue none */
  pausedContracts?(axis?: Axis): Promise<readonly string[]>
  /** The limits that an operator has set for a processor, if any. @defaultValue its options always apply */
  desiredLimits?(processor: string): Promise<LimitOverride | undefined>
}

/** Limits that replace the options of a handler group. For an omitted member, the option applies. */
export interface LimitOverride {
  /** Concurrent handlers in one instance. */
  readonly concurrency?: number
  /** Concurrent handlers in all instances; `false` for no limit. */
  readonly globalConcurrency?: number | false
  /** Starts per period in all instances; `false` for no limit. */
  readonly rateLimit?: RateLimit | false
}

/**
 * Changes a {@link LimitOverride}. An omitted member stays as it is. With `null`, the option in the code applies again.
 */
export type LimitPatch = { readonly [Name in keyof LimitOverride]?: LimitOverride[Name] | null | undefined }

/** A change of a group's limits. */
export interface LimitChange extends Pick<ControlChange, 'actor' | 'reason' | 'at'> {
  /** The handler group. */
  readonly group: string
  /** The whole override after the change; absent if the options apply again. */
  readonly override?: LimitOverride
}

/** The changes of limits. The last one of each group is in effect. */
export interface LimitLog {
  /** Atomically patches a group's override, records the result, and deletes replaced changes that are more than a year old. */
  record(change: Pick<LimitChange, 'group' | 'actor' | 'reason'>, patch: LimitPatch): Promise<void>
  /** The last change of each group, if it has an override. */
  current(): Promise<readonly LimitChange[]>
  /** All changes, newest first. */
  history(range: ListRange): Promise<readonly Listed<LimitChange>[]>
}

/** A pause or a resume. */
export interface ControlChange {
  /** The handler group, or `contract:NAME` for a contract; absent for the whole service. */
  readonly group?: string
  /** The requested state. */
  readonly state: DesiredProcessorState
  /** For a contract: whether its messages still leave the outbox. @defaultValue 'pause' */
  readonly publishing?: 'continue' | 'pause'
  /** Who requested it. */
  readonly actor: string
  /** Why it was requested. */
  readonly reason: string
  /** When it was requested. */
  readonly at: Date
}

/** A {@link ControlStore} that records who changed what. A pause of the whole service applies to every group. */
export interface ControlLog extends Required<ControlStore> {
  /** The source of `desiredLimits`. */
  readonly limits: LimitLog
  /** Records a change, and deletes replaced ones that are more than a year old. */
  record(change: Omit<ControlChange, 'at'>): Promise<void>
  /** The last change of each group and of the service, unless its state is `running`. */
  pauses(): Promise<readonly ControlChange[]>
  /** All changes, newest first. */
  history(range: ListRange): Promise<readonly Listed<ControlChange>[]>
}
