/*
 * Bounds the waits of subscriptions and transports for a broker's client. Clients leave some promises pending for ever,
 * such as a close whose answer was on its way when the connection broke.
 */
import type { Clock } from '../ports/clock.ts'
import { inTime } from '../time/in-time.ts'
import { untilAborted } from '../time/until-aborted.ts'

/** Limits on the wait for a client's response. */
export interface AnswerLimits {
  /** Time source. */
  readonly clock: Clock
  /** How long the answer may take, in milliseconds. */
  readonly limitMs: number
  /**
   * Aborts when the connection is lost; the wait then rejects with its reason.
   * @defaultValue only the timeout ends the wait
   */
  readonly lost?: AbortSignal | undefined
  /** Builds the timeout error; called once, on timeout. @defaultValue an error that names the limit */
  readonly onLate?: () => Error
}

/**
 * Awaits a client's call until its connection is lost or its time is up. The call itself is not cancelled: `release`
 * closes any resource that the call returns after the wait has ended.
 */
export function answerTo<T>(
  call: Promise<T>,
  { clock, limitMs, lost, onLate = () => new Error(`no answer within ${String(limitMs)} ms`) }: AnswerLimits,
  release?: (late: T) => unknown,
): Promise<T> {
  const answer = inTime(untilAborted(call, lost), { clock, limitMs, onLate })
  if (release !== undefined) answer.catch(() => call.then(release)).catch(() => undefined)
  return answer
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
