/* One call of `step`, `sleep`, `receive`, `run` or `runAll`. */
import type { StepRecord } from '@litebus/core/adapter'

/**
 * The value or error of a call. The function of a workflow gets the outcomes of its calls one at a time, in
 * the same order in every run. `position` is the rank of this outcome in that order.
 */
export type StepOutcome<T> = { readonly position: number } & (
  { readonly value: T } | { readonly error: Error }
)

/** What a call waits for. */
export interface Wait {
  /** The time at which the wait ends. */
  readonly dueAt: number
  /**
   * The time at which the awaited signal was sent, or at which the last awaited child ended. If several waits can
   * end, the run first ends the waits with a `happenedAt`, earliest first, and then the waits with only a `dueAt`.
   */
  readonly happenedAt?: number
  /**
   * If true, the waiting call is resumed at intervals, so that it can check the store for its signal or for the
   * end of its children. This polling happens only while the run stays alive, for example because a parallel
   * step is running.
   */
  readonly polls?: boolean
  /**
   * Keeps the run alive until this promise resolves, which it does by `dueAt`. The call is then resumed as for a poll. It is resumed
   * at once if the run has another wait that could end meanwhile, because only the store knows which of them ends first.
   */
  readonly stay?: Promise<unknown>
  /**
   * Gets a function that resumes the call as for a poll, and returns whether it could. Unlike `stay`, this does not keep the run
   * alive.
   */
  readonly onWait?: (resume: () => boolean) => void
  /** If the run ends during this wait, the message returns to the front of its line instead of being postponed. */
  readonly keepsTurn?: boolean
  /**
   * If true, the run ends at this wait even if the wait is already due. This is set for the backoff between two
   * attempts of a step. The message then has to be leased again for the next attempt. The concurrency and rate limits
   * of the group are checked at each lease, so they apply to each attempt.
   *
   * The flag has no effect while the run has to stay alive for another reason, such as a running step.
   */
  readonly yields?: boolean
  /**
   * Whether the wait is the backoff of a failed step. When the workflow's function returns or throws, waits are
   * normally abandoned. A backoff continues by default, so that the step is still retried.
   */
  readonly isRetry?: boolean
  /**
   * What an abort of the call does to the wait: `reject` throws `Aborted`, `poll` resolves with false, and
   * `ignore` keeps waiting.
   *
   * @defaultValue 'reject'
   */
  readonly onAbort?: 'reject' | 'poll' | 'ignore'
}

/** The description of a call at the time when the workflow's function makes it. */
export interface CallTerms {
  /** The name under which the call is stored. */
  readonly name: string
  readonly kind: StepRecord['kind']
  /** Whether an earlier run has stored the outcome of the call. */
  readonly isReplay: boolean
  /** Whether no earlier run has stored anything about the call. */
  readonly isNew: boolean
  /**
   * The option `mustFinish`: whether the call continues after a cancellation, and after the workflow's function has
   * ended.
   */
  readonly mustFinish: boolean | undefined
  /** The option `signal`, with which the application can abort the call. */
  readonly signal: AbortSignal | undefined
}

/** A call, with the state that its run keeps for it. */
export interface Call extends Omit<CallTerms, 'isReplay'> {
  /**
   * Whether the call only returns an outcome that an earlier run has stored. This becomes false if the call
   * has to wait after all, for example for a child that was redriven.
   */
  isReplay: boolean
  /**
   * True if the call must not start, because the workflow's function had already ended when a parallel branch made
   * the call. Always false for steps, for calls with a stored outcome, and for calls with `mustFinish: true`.
   */
  readonly isDropped: boolean
  /**
   * The signals that abort the call: its option `signal` and, unless `mustFinish` is true, the cancellation
   * of the job.
   */
  readonly abortedBy: readonly AbortSignal[]
  readonly promise: CallPromise<unknown>
  /**
   * Resolves with true when the wait is due, and with false when the call should poll the store. The promise
   * never settles if the run ends first.
   *
   * @throws Aborted if the call is aborted while the wait's option `onAbort` is `'reject'`.
   */
  readonly waitFor: (wait: Wait) => Promise<boolean>
}

/** Whether a call was aborted by its option `signal` or by a cancellation of the job. */
export function isAborted({ abortedBy }: Call): boolean {
  return abortedBy.some(({ aborted }) => aborted)
}

/**
 * Rejects with `Aborted`, for a call that is aborted. It does not throw at once, because the run decides when an
 * aborted call may reject: after a cancellation, for example, the running steps have to end first. Until then, the
 * call waits without a deadline.
 */
export async function rejectionOf({ waitFor }: Call): Promise<never> {
  for (;;) await waitFor({ dueAt: Infinity })
}

/**
 * The promise that the workflow's function gets for a call. It records whether the function has awaited it, which
 * works because `await` calls the method `then` of a subclass of `Promise`.
 */
export class CallPromise<T> extends Promise<T> {
  isAwaited = false
  onAwait: (() => void) | undefined
  readonly #derived: CallPromise<unknown>[] = []

  /** Whether the function has awaited this promise, or called `then` on it, more than once. */
  get isShared(): boolean {
    return this.#derived.length > 1
  }

  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isAwaited = true
    this.onAwait?.()
    const derived = super.then(onValue, onError)
    if (derived instanceof CallPromise) this.#derived.push(derived)
    return derived
  }

  /**
   * Keeps a rejection of this promise from ending the process as an unhandled one. This also covers derived
   * promises that nobody awaits, as in `sleep().then(abort)`.
   */
  markHandled(): void {
    void super.then(undefined, () => undefined)
    for (const derived of this.#derived) derived.markHandled()
  }
}
