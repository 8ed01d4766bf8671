/* One call of `step`, `sleep`, `receive`, `run` or `runAll`. */
import type { StepRecord } from '@litebus/core/adapter'

/** A call has finished or failed, with its place among the others. */
export type StepOutcome<T> = { readonly position: number } & (
  { readonly value: T } | { readonly error: Error }
)

/** What a call waits for. */
export interface Wait {
  /** When it continues. */
  readonly dueAt: number
  /** When its signal or the end of its children came. Such events are due in this order, and before any time. */
  readonly happenedAt?: number
  /** Whether it also continues at intervals while other steps keep the run going. */
  readonly polls?: boolean
  /** Whether it leaves the slot even if it is due, so that limits apply to each attempt. */
  readonly yields?: boolean
  /** Whether it is the backoff of a step. Unlike other waits, that goes on after the function has ended. */
  readonly isRetry?: boolean
  /** What an abort of the call does to it. With `poll`, it resolves with false. @defaultValue 'reject' */
  readonly onAbort?: 'reject' | 'poll' | 'ignore'
}

/** A call, as the function has made it. */
export interface CallTerms {
  /** The name under which it is stored. */
  readonly name: string
  readonly kind: StepRecord['kind']
  /** Whether an earlier run has stored its outcome. */
  readonly isReplay: boolean
  /** Whether an earlier run has stored nothing about it. */
  readonly isNew: boolean
  /** The user's choice of whether it goes on after a cancellation, and after the function has ended. */
  readonly mustFinish: boolean | undefined
  /** The user's option. */
  readonly signal: AbortSignal | undefined
}

/** A call within its run. */
export interface Call extends Omit<CallTerms, 'isReplay'> {
  /** Becomes false if it has to wait after all, as for a child that was redriven. */
  isReplay: boolean
  /** Whether it was made after the function had ended, and must not start. */
  readonly isDropped: boolean
  /** Its `signal` and, without `mustFinish`, the cancellation of its job. */
  readonly abortedBy: readonly AbortSignal[]
  readonly promise: CallPromise<unknown>
  /**
   * Resolves with true when the wait is due, and with false for a poll. It never settles if the run ends first.
   *
   * @throws Aborted
   */
  readonly waitFor: (wait: Wait) => Promise<boolean>
}

/** Whether its signal or a cancellation has aborted a call. */
export function isAborted({ abortedBy }: Call): boolean {
  return abortedBy.some(({ aborted }) => aborted)
}

/** Rejects with `Aborted` once the call is aborted and its turn has come. */
export async function rejectionOf({ waitFor }: Call): Promise<never> {
  for (;;) await waitFor({ dueAt: Infinity })
}

/** The promise of a call. It notes whether the function has asked for its outcome: `await` calls the `then` of a subclass. */
export class CallPromise<T> extends Promise<T> {
  isAwaited = false
  onAwait: (() => void) | undefined
  readonly #derived: CallPromise<unknown>[] = []

  /** Whether several places of the function have asked for its outcome. */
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

  /** Keeps its rejection from ending the process, also through a chain that nobody awaits, as in `sleep().then(abort)`. */
  markHandled(): void {
    void super.then(undefined, () => undefined)
    for (const derived of this.#derived) derived.markHandled()
  }
}
