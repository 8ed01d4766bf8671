import type { Listed, ListRange } from './list-range.ts'

/** The state that an operator has requested for a processor. Processors treat `draining` as `paused`. */
export type DesiredProcessorState = 'running' | 'paused' | 'draining'

/** Desired state of processors, shared by all instances. A processor is identified by its handler group. */
export interface ControlStore {
  /** The desired state of a processor; `running` when none was set. */
  desiredState(processor: string): Promise<DesiredProcessorState>
  /** Sets the desired state of a processor for all instances. */
  setDesiredState(processor: string, state: DesiredProcessorState): Promise<void>
}

/** A pause or a resume. */
export interface ControlChange {
  /** The handler group; absent for the whole service. */
  readonly group?: string
  /** The requested state. */
  readonly state: DesiredProcessorState
  /** Who requested it. */
  readonly actor: string
  /** Why it was requested. */
  readonly reason: string
  /** When it was requested. */
  readonly at: Date
}

/** A {@link ControlStore} that records who changed what. A pause of the whole service applies to every group. */
export interface ControlLog extends ControlStore {
  /** Records a change, and deletes replaced ones that are more than a year old. */
  record(change: Omit<ControlChange, 'at'>): Promise<void>
  /** The last change of each group and of the service, unless its state is `running`. */
  pauses(): Promise<readonly ControlChange[]>
  /** All changes, newest first. */
  history(range: ListRange): Promise<readonly Listed<ControlChange>[]>
}
