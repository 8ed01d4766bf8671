import { postpone, reject } from '@litebus/core'
import type { RejectResult, RetryResult } from '@litebus/core/adapter'

/** Thrown inside a step, it ends the run without reaching the handler, whose `catch` could take it for a failed effect. */
export class RunEnd extends Error {
  /** Returns or throws in place of the handler. */
  readonly outcome: () => unknown
  constructor(outcome: () => unknown) {
    super('the run of a workflow has ended')
    this.outcome = outcome
  }

  /** The message runs again without using an attempt. */
  static postponed(afterMs: number): RunEnd {
    return new RunEnd(() => postpone({ afterMs }))
  }

  /** The message becomes a dead letter, since a retry would only repeat effects. */
  static rejected(code: string, reason: string): RunEnd {
    return new RunEnd(() => reject({ code, reason }))
  }

  /** The attempt fails. */
  static failed(error: unknown): RunEnd {
    if (error instanceof RunEnd) return error
    return new RunEnd(() => {
      throw error
    })
  }
}

/** A step has returned `retry`, `postpone` or `reject`. It is thrown, so that its transaction rolls back. */
export class StepResult extends RunEnd {
  readonly result: RetryResult | RejectResult
  constructor(result: RetryResult | RejectResult) {
    super(() => result)
    this.result = result
  }
}

/** Ends the run for a wrong call. */
export function invalidStep(reason: string): RunEnd {
  return RunEnd.rejected('STEP_INVALID', reason)
}

/** Ends the wait of a call that its signal or a cancellation has aborted. The function gets a `StepError` instead. */
export class Aborted extends Error {
  readonly code: string
  constructor(code: string) {
    super('a call of a workflow was aborted')
    this.code = code
  }
}
