/** The state that an operator has requested for a named processor. */
export type DesiredProcessorState = 'running' | 'paused' | 'draining'

/** Desired state of processors, shared by all instances. */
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
