import type { ProcessorState } from './observe/metrics.ts'

/** What the state of a processor depends on, apart from the calls of its methods. */
interface Surroundings {
  readonly isPausedByOperator: () => boolean
  /** Whether no message is held, and no lease call is under way. */
  readonly holdsNothing: () => boolean
}

/** The state of a processor, and what it permits. Only `processor.ts` writes it. */
export class RunState {
  /** The state that the methods of the processor have set. */
  phase: ProcessorState = 'idle'
  /** The polling loop, once the processor has been started. */
  loop: Promise<void> | undefined
  /** True once the stop has finished. The processor is then idle, even if a lease call is still hanging. */
  hasEnded = false
  /** False for a relay without its broker. */
  isDispatcherAvailable = true
  readonly #stop = new AbortController()
  /** Aborts as soon as a stop is requested. */
  readonly stopping: AbortSignal = this.#stop.signal
  readonly #surroundings: Surroundings

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings
  }

  beginStop(): void {
    this.#stop.abort()
  }

  /** The state that is reported, in which an operator's pause counts as a pause. */
  get visible(): ProcessorState {
    return this.phase === 'running' && this.#surroundings.isPausedByOperator() ? 'paused' : this.phase
  }

  /** Whether an operator or an unavailable dispatcher keeps the processor from leasing. */
  get isSuspended(): boolean {
    return this.#surroundings.isPausedByOperator() || !this.isDispatcherAvailable
  }

  get isRunning(): boolean {
    return this.phase === 'running' && !this.isSuspended
  }

  get isDraining(): boolean {
    return this.phase === 'draining'
  }

  get isIdle(): boolean {
    return this.#surroundings.holdsNothing() || this.hasEnded
  }

  /** False once the processor is paused or stopping. */
  get mayLeaseAgain(): boolean {
    return this.phase !== 'paused' && !this.stopping.aborted
  }

  get mayLease(): boolean {
    return this.mayLeaseAgain && !this.isSuspended
  }

  /** Whether queued rows must be released instead of started. */
  get releasesQueued(): boolean {
    return this.stopping.aborted || this.#surroundings.isPausedByOperator()
  }

  /**
   * Whether the loop has to wait. During a drain, a suspension pauses it only until the running handlers have finished.
   * The loop then continues, gets an empty batch because nothing may be leased, and ends the drain.
   */
  get pausesLoop(): boolean {
    return this.phase === 'paused' || (this.isSuspended && (this.phase === 'running' || !this.isIdle))
  }
}
