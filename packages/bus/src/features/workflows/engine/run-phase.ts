/* The phases of a run, and the events that lead from one to the next. */
import type { RunEnd } from './run-end.ts'

/** How a run ends. */
export interface RunOutcome {
  readonly end: RunEnd
  /**
   * - `succeeded`: the function has returned a result.
   * - `failed`: it has thrown, or has returned `retry`, `postpone` or `reject`.
   * - `interrupted`: something other than the function has ended the run, such as a stop, a lost lease or an invalid call.
   * - `waiting`: a later run has to continue.
   */
  readonly cause: 'succeeded' | 'failed' | 'interrupted' | 'waiting'
}

/**
 * The phase of a run.
 *
 * - `running`: the workflow's function is still executing, and new calls are allowed to start.
 * - `lingering`: the function has returned or thrown, but branches that it started may still run steps, such as a
 *   refund.
 * - `ending`: the outcome is fixed. No call starts or settles, and the run waits for the steps that are
 *   running.
 * - `suspended`: the run is over, but the function still awaits a call, which only a later run will continue.
 * - `ended`: the run is over.
 */
export type Phase =
  | { readonly name: 'running'; readonly outcome?: undefined }
  | { readonly name: 'lingering' | 'ending' | 'suspended' | 'ended'; readonly outcome: RunOutcome }

/** What happens to a run. */
export type RunEvent =
  /** The function has returned or thrown. */
  | { readonly type: 'functionEnded'; readonly outcome: RunOutcome; readonly lingers: boolean }
  /** The function has made a call. */
  | { readonly type: 'called' }
  | { readonly type: 'interrupted'; readonly end: RunEnd }
  /** The remaining branches must not continue, because the code of the workflow has changed. */
  | { readonly type: 'branchesStopped' }
  /** No step is running, and a call has to wait. */
  | { readonly type: 'waiting'; readonly end: RunEnd }
  /** No step is running, and no call has to wait. */
  | { readonly type: 'idle' }

/** Whether calls are allowed to start and settle in a phase. */
export function isOpen({ name }: Phase): boolean {
  return name === 'running' || name === 'lingering'
}

/** Whether a run is over. */
export function isOver({ name }: Phase): boolean {
  return name === 'suspended' || name === 'ended'
}

/**
 * Returns the phase after an event.
 *
 * A parallel branch can continue after the function has ended, in the phase `lingering`. If such a branch is
 * interrupted or has to wait, the function's outcome is discarded, and the message stays unfinished. A later run then
 * calls the function again, and finishes the branch.
 */
export function nextPhase(phase: Phase, event: RunEvent): Phase {
  const { name, outcome } = phase
  switch (event.type) {
    case 'functionEnded':
      if (name === 'running') return { name: event.lingers ? 'lingering' : 'ending', outcome: event.outcome }
      return name === 'suspended' ? { name: 'ended', outcome } : phase
    case 'called':
      return name === 'suspended' ? { name: 'ended', outcome } : phase
    case 'interrupted':
      return isOpen(phase) ? { name: 'ending', outcome: { end: event.end, cause: 'interrupted' } } : phase
    case 'branchesStopped':
      return name === 'lingering' ? { name: 'ending', outcome } : phase
    case 'waiting':
      return isOpen(phase)
        ? { name: name === 'running' ? 'suspended' : 'ended', outcome: { end: event.end, cause: 'waiting' } }
        : phase
    case 'idle':
      return name === 'lingering' || name === 'ending' ? { name: 'ended', outcome } : phase
  }
}
