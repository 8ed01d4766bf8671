import type { BackoffOptions } from '../../engine-kit/policies/backoff.ts'
import type { Failure } from '../../engine-kit/policies/failure.ts'
import type { EncodedPayload } from '../contracts/accepted-payload.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import type { RejectResult, RetryResult } from '../handlers/handler-result.ts'

/** The key under which the context of a dispatch has {@link StepAttempts}. */
export const stepHostKey: unique symbol = Symbol.for('litebus.stepHost')

/** An attempt of a step that has given no value. */
export interface FailedAttempt {
  /** The name of the step. */
  readonly step: string
  /** From 1. */
  readonly attempt: number
  /** Replaces the handler's. It is exempt from `timeoutBudget`. */
  readonly maxAttempts?: number
  /** Each member replaces the handler's. */
  readonly backoff?: BackoffOptions
  /** What the step has returned, unless it has thrown. */
  readonly result?: RetryResult | RejectResult | undefined
  /** What it has thrown. */
  readonly error?: unknown
}

/** Without a `failure`, no attempt is used. Without a `delayMs`, the failure is final. */
export type AttemptDecision =
  | { readonly failure?: undefined; readonly delayMs: number }
  | { readonly failure: Failure; readonly delayMs?: number }

/** Applies the rules of a processor to the steps of the message that it is running. */
export interface StepAttempts {
  /** The timeout of the handler. */
  readonly timeoutMs: number
  /** Decides as for a message, and reports the failure to the log, the metrics and `onError`. */
  decide(attempt: FailedAttempt): AttemptDecision
  /** Refills the `timeoutBudget` of a step. @defaultValue an older processor has one budget, which messages refill */
  succeeded?(step: string): void
  /** Restarts or suspends the timeout of the dispatch. */
  setTimed(isTimed: boolean): void
  /** Notes that the store has reset the attempts of the message. */
  restart(): void
}

/** What an inbox processor offers to a handler with steps. */
export interface StepHost {
  /** Absent with an older `@litebus/processing`. */
  readonly attempts: StepAttempts | undefined
  /** The handler's option, which a wrapper may have dropped. */
  readonly acceptsSteps: boolean
  /** Whether an earlier run has begun the message. */
  readonly hasBegun: boolean
  /** The payload of the message, with its contract and the result of decoding it. */
  readonly payload: {
    readonly contract: MessageContract<unknown>
    readonly encoded: EncodedPayload
    readonly message: unknown
  }
  /** The postponement for an error of rolled-back work that is not the fault of the message. */
  waitAfter(error: unknown): Promise<RetryResult | undefined>
}
