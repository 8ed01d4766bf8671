/* The forms of `withTimeout` that `@litebus/core/adapter` exports. The packages themselves call `withTimeout`. */
import type { Clock } from '../ports/clock.ts'
import { withTimeout, withTimeoutOr } from '../util/time/waits.ts'

/** Timeout options. */
export interface TimeLimit {
  /** Time source. */
  readonly clock: Clock
  /** Milliseconds to wait. */
  readonly limitMs: number
  /** Builds the timeout error; called once, on timeout. */
  readonly onLate: () => Error
}

/** Timeout options with a fallback value. */
export interface Patience<Otherwise> extends Omit<TimeLimit, 'onLate'> {
  /** The result if the work rejects or times out. */
  readonly otherwise: Otherwise
}

/** Limits on the wait for a client's response. */
export interface AnswerLimits extends Omit<TimeLimit, 'onLate'>, Partial<Pick<TimeLimit, 'onLate'>> {
  /** Aborts when the connection is lost; the wait then rejects with its reason. */
  readonly lost?: AbortSignal | undefined
}

/** Awaits `work`, and rejects with the error from `onLate` on timeout. */
export function inTime<T>(work: Promise<T>, { clock, limitMs, onLate }: TimeLimit): Promise<T> {
  return withTimeout(work, { clock, limitMs, onLate })
}

/** Awaits the promise, and rejects on timeout. */
export function within<T>(clock: Clock, limitMs: number, promise: Promise<T>): Promise<T> {
  return withTimeout(promise, { clock, limitMs })
}

/** Resolves with the result of `work`, or with `otherwise` if it rejects or times out. */
export function withinOr<T, Otherwise>(work: Promise<T>, limit: Patience<Otherwise>): Promise<T | Otherwise> {
  return withTimeoutOr(work, { clock: limit.clock, limitMs: limit.limitMs }, limit.otherwise)
}

/** Awaits a client's call until the timeout or the loss of its connection. `release` closes a late result. */
export function answerTo<T>(
  call: Promise<T>,
  limits: AnswerLimits,
  release?: (late: T) => unknown,
): Promise<T> {
  return withTimeout(call, { ...limits, signal: limits.lost }, release)
}

/** Like {@link answerTo}, but resolves with undefined instead of rejecting. */
export function answerIfAny<T>(call: Promise<T>, limits: AnswerLimits): Promise<T | undefined> {
  return answerTo(call, limits).catch(() => undefined)
}

/** Returns the named methods of a client, each bounded by {@link answerTo}. */
export function boundCalls<
  Name extends string,
  Client extends Record<Name, (...given: never[]) => Promise<unknown>>,
>(client: Client, names: readonly Name[], limits: AnswerLimits): Pick<Client, Name> {
  const bound = names.map((name) => [name, (...given: never[]) => answerTo(client[name](...given), limits)])
  return Object.fromEntries(bound) as Pick<Client, Name>
}
