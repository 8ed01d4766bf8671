/** One instance's claim to periodic work that a service needs only once. */
export interface ChoreClaim {
  /** Identifies the work within its store. It includes any setting in which instances may differ. */
  readonly name: string
  /** Identifies the caller, and stays the same between its calls. */
  readonly holder: string
  /** How long after the start of a run other holders are refused, by the store's clock. */
  readonly holdMs: number
}

/** The result of a chore's latest successful run. */
export interface ChoreResult<T> {
  /** What the work returned. */
  readonly value: T
  /** Whether this call ran the work. */
  readonly isOwn: boolean
  /** The time since another call started that run; 0 if `isOwn`. */
  readonly ageMs: number
}

/**
 * Lets one instance do periodic work for all. Each calls `run` on its own timer. The holder keeps a chore by calling again,
 * and loses it by failing or staying away. This is no mutex: a run that outlasts `holdMs` can overlap the next.
 */
export interface SharedChores {
  /**
   * Runs `work` and stores its result, a small JSON value, unless another holder has the chore. In that case it returns the
   * stored result, if any. A result is not stored if the chore was taken over during its run.
   *
   * @throws what `work` throws, after freeing the chore.
   */
  run<T>(claim: ChoreClaim, work: () => Promise<T>): Promise<ChoreResult<T> | undefined>
}
