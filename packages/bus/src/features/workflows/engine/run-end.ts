import { postpone, reject } from '@litebus/core'
import type { RejectResult, RetryResult } from '@litebus/core/adapter'

/**
 * An error that ends the whole run when it is thrown inside a call. The application's function never sees
 * this error, because a `catch` in that function could mistake the error for a failure of the step's work.
 */
export class RunEnd extends Error {
  /** Returns or throws the result that the inbox processor gets for the message. */
  readonly outcome: () => unknown
  constructor(outcome: () => unknown) {
    super('the run of a workflow has ended')
    this.outcome = outcome
  }

  /** Postpones the message, which then runs again without using an attempt. */
  static postponed(afterMs: number): RunEnd {
    return new RunEnd(() => postpone({ afterMs }))
  }

  /** Returns the message to the front of its line, where it runs again as soon as the limits of its group allow. */
  static keepingTurn(): RunEnd {
    return new RunEnd(() => ({ ...postpone({ afterMs: 0 }), keepsTurn: true }))
  }

  /**
   * Makes the message a dead letter at once. This is for faults that a retry cannot fix: the retry would repeat side
   * effects, and then fail in the same way.
   */
  static rejected(code: string, reason: string): RunEnd {
    return new RunEnd(() => reject({ code, reason }))
  }

  /** Fails the current attempt of the message with `error`. */
  static failed(error: unknown): RunEnd {
    if (error instanceof RunEnd) return error
    return new RunEnd(() => {
      throw error
    })
  }
}

/**
 * Carries the `retry`, `postpone` or `reject` that a step has returned. The result is thrown, so that the
 * step's transaction rolls back.
 */
export class StepResult extends RunEnd {
  readonly result: RetryResult | RejectResult
  constructor(result: RetryResult | RejectResult) {
    super(() => result)
    this.result = result
  }
}

/** Rejects the message because the function has made an invalid call. */
export function invalidStep(reason: string): RunEnd {
  return RunEnd.rejected('STEP_INVALID', reason)
}

/**
 * Ends the wait of a call that was aborted by its option `signal` or by a cancellation of the job. This error
 * is internal: the function gets a `StepError` instead.
 */
export class Aborted extends Error {
  readonly code: string
  constructor(code: string) {
    super('a call of a workflow was aborted')
    this.code = code
  }
}
