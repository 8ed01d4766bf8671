/** One named step of a message. Its times are by the clock of the bus, in milliseconds since the epoch. */
export interface StepRecord {
  /** Unique within its message. */
  readonly name: string
  /** The store itself writes a `correction`, with the empty name and the number of corrections as its `position`. */
  readonly kind: 'step' | 'sleep' | 'children' | 'correction'
  /** Orders the steps by their last write. */
  readonly position: number
  /** When it began. */
  readonly startedAt: number
  /** Absent while it waits, or if it has failed. */
  readonly endedAt?: number | undefined
  /** The end of a sleep, the deadline of its children, or the time of its next attempt. */
  readonly dueAt?: number | undefined
  /** The ids of its child jobs. */
  readonly children?: readonly string[] | undefined
  /**
   * Whether a redrive of the message reopens it. That removes `endedAt`, and from a failed `step` also `hasFailures`, `value`,
   * `attempts` and `failureCode`.
   */
  readonly hasFailures?: boolean | undefined
  /** Its value, which may be encrypted. */
  readonly value?: string | undefined
  /** The type notes of the value of a finished `step`, which may be encrypted. */
  readonly valueTypes?: string | undefined
  /** The kind of handler that wrote it. With one, the later leases of its message have `hasSteps`. */
  readonly writer?: 'workflow' | 'resumable' | undefined
  /** The step whose outcome the handler had got last when it began. */
  readonly follows?: string | undefined
  /** For a `correction`: the steps that an operator has made run again. */
  readonly rewind?: readonly RepeatedStep[] | undefined
  /** The attempts that its work has used. */
  readonly attempts?: number | undefined
  /** The code of its last attempt, if that has failed. With `endedAt`, one of `abortCodes` marks a call that was aborted. */
  readonly failureCode?: string | undefined
  /** The names of the signals that end this sleep early. */
  readonly signals?: readonly string[] | undefined
  /** The position of the signal that it has received. */
  readonly received?: number | undefined
  /** The last attempts of its work, unless the first has succeeded outside a transaction. */
  readonly attemptLog?: readonly StepAttempt[] | undefined
  /** For children: whether they continue while their parent cleans up after a cancellation. */
  readonly mustFinish?: boolean | undefined
}

/** The choices of an operator for a step that runs again. */
export interface RepeatedStep {
  /** The name of the step. */
  readonly name: string
  /** Its latest rerun, from which the ids of new children and sends derive. */
  readonly rerunId: string
  /** The only contracts that it may send. Absent if it had never finished, or runs as new without a choice. */
  readonly sends?: readonly string[] | undefined
  /** Set if its message is a copy whose `RerunTerms` apply only outside steps. A step without an entry then sends as usual. */
  readonly overridesCopy?: boolean | undefined
  /** The latest rerun that has given it a new `stepId`. */
  readonly renewedBy?: string | undefined
}

/** One call of the work of a step. */
export interface StepAttempt {
  /** When it began. */
  readonly startedAt: number
  /** Absent for the attempt with which the step has finished. */
  readonly endedAt?: number | undefined
  /** Absent if it has finished or postponed the step. */
  readonly failureCode?: string | undefined
  /** The text of its error, which may be encrypted. Packages up to release 3.0 do not record this. */
  readonly failureText?: string | undefined
  /** How often the step has so far been postponed without a time, and so by its backoff. Absent for 0. */
  readonly extraRuns?: number | undefined
  /** Set if its failure was an outage of a dependency. */
  readonly isOutage?: boolean | undefined
  /** Set if it ran in a transaction that was rolled back. Packages from before release 1.4 do not record this. */
  readonly isRolledBack?: boolean | undefined
  /** Set if it has finished a transactional step. Packages up to release 1.5 do not record this. */
  readonly isCommitted?: boolean | undefined
}

/**
 * Where a message with steps stands. Of parallel steps, this is the one that began last. It is not updated while
 * another transaction is sending the message a signal.
 */
export interface CurrentStep {
  /** The name of the step. */
  readonly name: string
  /** `running` is recorded after a second. `retry`, `postponed`, `limit`, `sleep`, `signal` and `children` are what it waits for. A redrive repeats no step after `failedFinally`. */
  readonly activity:
    'running' | 'retry' | 'postponed' | 'limit' | 'sleep' | 'signal' | 'children' | 'failed' | 'failedFinally'
  /** When the wait ends at the latest. */
  readonly until?: Date | undefined
  /** For `running`: the first 100 steps that were running when this was recorded, with the starts of their attempts. Some may have ended since. */
  readonly running?: readonly Pick<StepRecord, 'name' | 'startedAt'>[] | undefined
}
