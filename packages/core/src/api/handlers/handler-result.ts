/// <reference lib="esnext.error" />
import { types } from 'node:util'
import { wiringOf } from '../../util/options/wiring.ts'
import { repeatedStart } from '../sagas/saga-rules.ts'
import { failureCode, type Failure } from '../../policies/failure.ts'
import { boundedDelayMs } from '../../store-kit/stores/bounded-delay.ts'

/** What a handler may return. No value means success; a thrown error is a failure, which the classifier categorizes. */
export type HandlerResult = undefined | RetryResult | RejectResult

/** The handler asks for another attempt. */
export interface RetryResult {
  /** Identifies the type of result. */
  readonly kind: 'retry'
  /** Short stable code. */
  readonly code: string
  /** The delay before the next attempt, in milliseconds. If it is absent or `NaN`, the backoff applies. */
  readonly afterMs?: number
  /** Set by `postpone`: this run does not count as an attempt. */
  readonly isPostponed?: boolean
  /** Set by `postpone`: nothing that uses the same limits starts before `afterMs` has passed. */
  readonly holdGroup?: boolean
  /** Set by `postpone`: the same, but only for its `limitKey` or tenant. */
  readonly holdKey?: boolean
  /** Set by a workflow that postpones the message: it is due at once, and keeps its place in the queue. */
  readonly keepsTurn?: boolean
  /** Set by a saga or workflow that postpones the message. */
  readonly hold?: Hold
}

/** Tells operators why a message is postponed. Its texts must contain nothing from payloads. */
export interface Hold {
  /** What the message waits for, as a sentence. */
  readonly text: string
  /** What to do if the wait lasts. */
  readonly remedy: string
  /**
   * The kind of wait: `saga` if a saga postpones the message, and `unclaimed` if no worker can take it for
   * now.
   * @defaultValue 'saga'
   */
  readonly detail?: 'saga' | 'unclaimed'
  /**
   * If `detail` is `unclaimed`, this says more exactly what the message waits for. The tools for operators show a
   * reason for each waiting message, and this value becomes the field `hold` of that reason.
   */
  readonly kind?:
    | 'revision'
    | 'changedWorkflow'
    | 'unchosenWait'
    | 'unlistedClass'
    | 'newerVersion'
    | 'noSteps'
    | 'openSender'
    | 'noTransaction'
    | 'unknownTenant'
}

/** The handler will never be able to handle the message. */
export interface RejectResult {
  /** Identifies the type of result. */
  readonly kind: 'reject'
  /** Short stable code. */
  readonly code: string
  /** Explanation for operators. It is stored with the dead letter in an inbox, and never logged. */
  readonly reason?: string
}

/** It is enumerable, so that a copy of a result keeps it. */
const brand = Symbol.for('litebus.handlerResult')

function branded<T extends RetryResult | RejectResult>(result: T): T {
  return Object.assign(result, { [brand]: true })
}

/**
 * Whether a job, step or saga has returned `retry`, `postpone` or `reject` instead of a value. The application's own value may
 * have the same fields, such as `{ kind: 'reject', code: 'FRAUD' }`.
 */
export function isRetryOrReject(returned: unknown): returned is RetryResult | RejectResult {
  return typeof returned === 'object' && returned !== null && Object.hasOwn(returned, brand)
}

/**
 * The result of a plain handler or middleware. Any other value is a success, such as the answer of an SDK that an arrow function passes on.
 * An error, or a list with a result in it, was meant as a failure. It is passed on, and {@link failureOfResult} refuses it.
 */
export function resultOfReturned(returned: unknown): HandlerResult {
  if (typeof returned !== 'object' || returned === null) return undefined
  // The type of a result can also be written as a literal.
  const kind: unknown = Reflect.getOwnPropertyDescriptor(returned, 'kind')?.value
  const isList = Array.isArray(returned) && !types.isProxy(returned)
  const isFailure = Error.isError(returned) || (isList && returned.some(isRetryOrReject))
  return kind === 'retry' || kind === 'reject' || isFailure ? (returned as HandlerResult) : undefined
}

/** Asks for another attempt, after `afterMs` or after the backoff. */
export function retry(options: { readonly code: string; readonly afterMs?: number }): RetryResult
export function retry({ code = '', afterMs }: Partial<RetryResult> = {}): RetryResult {
  return branded({ kind: 'retry', code: failureCode(code), ...(afterMs === undefined ? {} : { afterMs }) })
}

/**
 * Runs the message again after `afterMs` without counting an attempt, for example after HTTP 429. A handler's transaction
 * is rolled back, and later messages of the ordering key wait. If `afterMs` is `NaN`, the backoff decides.
 *
 * In a bus, `holdGroup` also keeps all handlers and steps that use the limits of the same group from starting for that time,
 * up to an hour. `holdKey` holds only those with the same `limitKey` or tenant, and needs `tenantLimits`.
 */
export function postpone({
  afterMs,
  holdGroup,
  holdKey,
}: {
  readonly afterMs: number
  readonly holdGroup?: boolean
  readonly holdKey?: boolean
}): RetryResult {
  return branded({
    kind: 'retry',
    code: 'POSTPONED',
    afterMs,
    isPostponed: true,
    ...(holdGroup === true && { holdGroup }),
    ...(holdKey === true && { holdKey }),
  })
}

/** Whether a handler returned `postpone`. */
export function isPostponed(result: HandlerResult): boolean {
  return result?.kind === 'retry' && result.isPostponed === true
}

/**
 * Return this from a handler to make the message a dead letter at once, without a retry. The failure has the category
 * `REJECTED`.
 */
export function reject(options: { readonly code: string; readonly reason?: string }): RejectResult
export function reject({ code = '', reason }: Partial<RejectResult> = {}): RejectResult {
  return branded({ kind: 'reject', code: failureCode(code), ...(reason === undefined ? {} : { reason }) })
}

/** The text that is stored with the failure of a handler result. */
export function reasonOfResult(result: unknown): string | undefined {
  const { kind, reason } = (result ?? {}) as Partial<Record<'kind' | 'reason', unknown>>
  if (kind === 'retry' || kind === 'reject') return typeof reason === 'string' ? reason : undefined
  const found = Array.isArray(result)
    ? 'a list with retry() or reject() in it; return one of them for all messages'
    : 'an error; throw it instead'
  return `expected the handler to return nothing, a value, retry() or reject(), found ${found}. The handler has run, so a redrive repeats its effects outside the transaction`
}

/**
 * Maps a result of {@link resultOfReturned} to a failure and the requested delay; `undefined` for success.
 */
export function failureOfResult(
  result: HandlerResult,
): { readonly failure: Failure; readonly retryAfterMs?: number } | undefined {
  if (result === undefined) return undefined
  const { kind, code, afterMs } = ((result as unknown) ?? {}) as Partial<RetryResult>
  if (kind === 'retry') {
    const failure: Failure = { category: 'UNKNOWN', code: failureCode(String(code)) }
    // JavaScript callers may pass the value of an HTTP header such as `Retry-After` as `afterMs`. That value is a
    // string, or `null` if the header is missing.
    const delayMs = Number((afterMs as unknown) ?? Number.NaN)
    return Number.isNaN(delayMs) ? { failure } : { failure, retryAfterMs: boundedDelayMs(delayMs) }
  }
  const category =
    wiringOf(Object(result) as object).isRepeatedStart === true ? repeatedStart.category : 'REJECTED'
  return (kind as string | undefined) === 'reject'
    ? { failure: { category, code: failureCode(String(code)) } }
    : { failure: { category: 'CONFIGURATION', code: 'HANDLER_RESULT_INVALID' } }
}
