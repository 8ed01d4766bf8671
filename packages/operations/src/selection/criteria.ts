import type { MessageOutcome, MessageState, MessageSummary, WorkFilter } from '@litebus/core/adapter'
import { cancelledByOperator, failureMatches, statesOfOutcomes } from '@litebus/core/internal'
import type { WaitReason } from '@litebus/processing/internal'

/** The `code` or `detail` of a reason, or `cancelled`. Minor releases add values. */
export type Why = WaitReason['code'] | NonNullable<WaitReason['detail']> | 'cancelled'

/** The values of `why`. */
export const waitReasons: readonly Why[] = Object.freeze([
  'queued',
  'running',
  'delayed',
  'retry',
  'behind',
  'blocked',
  'paused',
  'limited',
  'tenantLimited',
  'saga',
  'noWorker',
  'noHandler',
  'noBroker',
  'noKey',
  'unclaimed',
  'deadLettered',
  'setAside',
  'cancelled',
])

/** The values of `outcome`. */
export const messageOutcomes: readonly MessageOutcome[] = Object.freeze(
  Object.keys(statesOfOutcomes) as MessageOutcome[],
)

/** The state of a message. `parked` is a dead letter, and `cancelled` a message that an operator has cancelled. */
export type State = MessageState | 'cancelled'

/** The criteria that apply to ordering keys. They select the message that holds a key. */
export type KeyCriteria = Pick<
  Criteria,
  'ids' | 'group' | 'contract' | 'tenant' | 'orderingKey' | 'from' | 'before' | 'error'
> & {
  /** The state of that message. */
  readonly state?: MessageState
}

/** Filters as callers pass them: each has a value, or is left out. */
export type Given<T> = { [Name in keyof T]: Exclude<T[Name], undefined> }

/** Filters within this package, after their validation. One that is `undefined` restricts nothing. */
export type Loose<T> = { [Name in keyof T]: T[Name] | undefined }

/** What lists and actions select by. All given fields must match, and one that is `undefined` is refused. */
export interface Criteria extends Given<
  Omit<WorkFilter, 'state' | 'parked' | 'failureCode' | 'idempotencyKeys'>
> {
  /** Their state, or several. @defaultValue with `ids` or `outcome`, any; otherwise waiting, running and retrying */
  readonly state?: State | readonly State[]
  /** The idempotency key that their sender gave them. */
  readonly idempotencyKey?: string
  /** The cause of dead letters, by the `groupId` that `deadLetters.groups` reports. It implies their state. */
  readonly cause?: string
  /** The code of the last failure, or a part of its text. Lists also search a step in its backoff; actions do so only with `activity: 'retry'`. */
  readonly error?: string
  /** Why they wait, as `whyOf` names it. The reasons of dead letters imply that state. */
  readonly why?: Why
}

/** The criteria that apply to timers. Their time is when they are due. */
export type TimerCriteria = Pick<Criteria, 'contract' | 'tenant' | 'from' | 'before' | 'encryptionKey'> & {
  /** Their business key. */
  readonly key?: string
  /** A part of their business key. */
  readonly keyContains?: string
}

/** The criteria that apply to former dead letters. */
export type FailureCriteria = Pick<Criteria, 'ids' | 'group' | 'contract' | 'from' | 'before' | 'error'>

/** Selects entries of the audit. */
export interface AuditCriteria extends Pick<Criteria, 'from' | 'before'> {
  /** What was done, such as `runNow` or `rerun`. */
  readonly action?: string
  /** Who did it. */
  readonly actor?: string
}

/** The most specific reason of a message. Without `reason`, it is known only for a cancelled one. */
export function whyOf({ state, failures }: MessageSummary, reason?: WaitReason): Why | undefined {
  const isCancelled = state === 'parked' && failures.at(-1)?.code === cancelledByOperator.code
  return isCancelled ? 'cancelled' : (reason?.detail ?? reason?.code)
}

/** Whether the current step of a workflow waits for its next attempt. */
export function isRetryingStep({ state, step }: Partial<MessageSummary>): boolean {
  return step?.activity === 'retry' && (state === 'awaiting' || state === 'retryScheduled')
}

interface FailureText {
  readonly code: string
  readonly text?: string | undefined
}

/** Whether a failure meets the criterion `error`. */
export function hasError(error: string | undefined, failure: FailureText | undefined): boolean {
  return error === undefined || failureMatches(failure, error)
}

/** What is known about an item of any list. */
interface Facts extends Partial<MessageSummary> {
  readonly at: Date
  readonly why?: Why | undefined
  readonly keyIds?: readonly (string | undefined)[]
  readonly stepFailure?: FailureText | undefined
}

/** The facts of a message. */
export function factsOf(message: MessageSummary, reason?: WaitReason): Facts {
  const { state, createdAt, endedAt = createdAt } = message
  return { ...message, at: state === 'parked' ? endedAt : createdAt, why: whyOf(message, reason) }
}

/** Whether an item meets all criteria. */
export function matches(
  criteria: Loose<Omit<Criteria, 'state'>> & Pick<Loose<KeyCriteria>, 'state'>,
  facts: Facts,
): boolean {
  const { ids, from, before, handledFrom, handledBefore, error, encryptionKey } = criteria
  const handledAt = facts.state === 'succeeded' ? Number(facts.endedAt) : NaN
  const { id = '', at, keyIds = [], failures = [] } = facts
  const values = {
    ...facts,
    contract: facts.contractName,
    tenant: facts.tenantId ?? '',
    step: facts.step?.name,
  }
  return (
    (['state', 'outcome', 'group', 'contract', 'tenant', 'orderingKey', 'why', 'step'] as const).every(
      (name) => (criteria[name] ?? values[name]) === values[name],
    ) &&
    (ids === undefined || ids.includes(id)) &&
    (from === undefined || at >= from) &&
    (before === undefined || at < before) &&
    (handledFrom === undefined || handledAt >= handledFrom.getTime()) &&
    (handledBefore === undefined || handledAt < handledBefore.getTime()) &&
    (hasError(error, failures.at(-1)) || hasError(error, facts.stepFailure)) &&
    (encryptionKey === undefined || keyIds.includes(encryptionKey))
  )
}
