/*
 * A timer is one document under one row lock, together with its firings for which no handler has started. Its rules are
 * pure functions, so they can run in a transaction of the application. Times are milliseconds, by the server's clock.
 */
import type { CancelOutcome } from '@litebus/core'
import type { NewMessage, NewTimer, TimerKey } from '@litebus/core/adapter'
import {
  assertStorable,
  isPastDeadline,
  joinedTimer,
  withTimes,
  type TimerTimes,
} from '@litebus/core/internal'
import { nameOf } from '../sql/literals.ts'

/** A message whose body is in base64. */
export type EncodedMessage = Omit<NewMessage, 'body' | 'visibility'> & { readonly body: string }

/** A pending timer or, without a message, one that has fired. */
export interface Timer extends TimerTimes {
  readonly key: string
  /** When it was set. Timers with the same due time fire in this order. */
  readonly setAt: number
  readonly message?: EncodedMessage | undefined
  /** Whether the id of its message is reserved; see `NewTimer.idSeed`. */
  readonly hasReservedId?: boolean | undefined
  readonly firingId?: string
  readonly firedMessageId?: string
  /** The inbox rows of its previous tick. */
  readonly tickIds?: readonly string[] | undefined
  /** The contract version and the digest of the body of those rows. Release 2.0 drops it, and then the next tick does not merge. */
  readonly tickPayload?: string | undefined
}

/** A firing for which no handler has started. */
interface Firing {
  /** The `timerId` of its messages. */
  readonly id: string
  readonly rowIds: readonly string[]
  isCancelled?: boolean
}

export interface TimerDocument {
  timer?: Timer | undefined
  firings: Firing[]
}

/** What a call has found and, unless it was a cancel, the id of the message that serves it. */
export interface Answer {
  readonly found: CancelOutcome
  readonly messageId?: string | undefined
  readonly isJoined?: boolean
}

/** Whether an inbox row is waiting or leased. */
export type IsQueued = (rowId: string) => boolean

export function timerNameOf({ key, contractName, tenantId = '' }: TimerKey): string {
  return nameOf(key, contractName, tenantId)
}

/** The names of the timers that have fired under these ids. An id begins with that name. */
export function timerNamesOf(firingIds: readonly string[]): string[] {
  return [...new Set(firingIds.flatMap((id) => /^[0-9a-f]{32}(?=\.)/u.exec(id) ?? []))]
}

export function decoded({ body, ...message }: EncodedMessage): NewMessage {
  return { ...message, body: Buffer.from(body, 'base64') }
}

/** The timer that a call asks for at the time `now`. */
export function timerOf({ key, message, due, maxWaitMs, isUnique, series }: NewTimer, now: number): Timer {
  assertStorable([{ ...message, visibility: due }])
  return {
    ...{ key, isUnique, series, setAt: now },
    at: 'at' in due ? due.at.getTime() : now + due.afterMs,
    deadline: maxWaitMs === undefined ? undefined : now + maxWaitMs,
    message: { ...message, body: Buffer.from(message.body).toString('base64') },
  }
}

/** The rows of the inbox whose state the rules of a document need. */
export function rowIdsOf({ timer, firings }: TimerDocument): readonly string[] {
  return [...(timer?.tickIds ?? []), ...firings.flatMap(({ rowIds }) => rowIds)]
}

export function lastFiringOf({ timer, firings }: TimerDocument): Firing | undefined {
  return firings.find(({ id }) => id === timer?.firingId)
}

/** The timer that `next` would join or replace, with the id of its message. */
export function waitingIn(
  doc: TimerDocument,
  next: Timer,
  isQueued: IsQueued,
): (Timer & { readonly id: string | undefined }) | undefined {
  const { timer } = doc
  if (timer?.message !== undefined) return { ...timer, id: timer.message.id }
  const firing = lastFiringOf(doc)
  if (timer === undefined || firing === undefined || isPastDeadline(timer, next, next.setAt)) return undefined
  const needsRows = timer.isUnique === true || timer.deadline !== undefined
  return needsRows && !firing.rowIds.every(isQueued) ? undefined : { ...timer, id: timer.firedMessageId }
}

/** Lets `next` join a waiting unique timer. Returns undefined, and changes nothing, if there is none. */
export function join(doc: TimerDocument, next: Timer, isQueued: IsQueued): Answer | undefined {
  const old = doc.timer
  if (next.isUnique !== true || old?.isUnique !== true) return undefined
  if (old.message !== undefined)
    doc.timer = { ...joinedTimer(next, old), setAt: old.setAt, hasReservedId: old.hasReservedId }
  else if (lastFiringOf(doc)?.rowIds.every(isQueued) !== true) return undefined
  return { found: 'cancelled', messageId: old.message?.id ?? old.firedMessageId, isJoined: true }
}

/** Sets `next` in the place of the timer. */
export function replace(doc: TimerDocument, next: Timer, isQueued: IsQueued): Answer {
  const old = doc.timer
  let found: CancelOutcome = 'notFound'
  if (!isPastDeadline(old, next, next.setAt)) found = withdraw(doc)
  // After its deadline, a message keeps its place in the inbox, unless an earlier one still waits there.
  else if (
    doc.firings.some(
      (one) => one.id !== old?.firingId && one.isCancelled !== true && one.rowIds.every(isQueued),
    )
  )
    withdraw(doc)
  doc.timer = withTimes(
    { ...next, tickIds: old?.tickIds, tickPayload: old?.tickPayload },
    found === 'cancelled' ? old : undefined,
  )
  return { found, messageId: next.message?.id }
}

/** Cancels the timer, and all of its firings that have not started. */
export function remove(doc: TimerDocument): CancelOutcome {
  const found = withdraw(doc)
  if (found === 'cancelled') doc.timer = undefined
  for (const firing of doc.firings) firing.isCancelled = true
  return found
}

function withdraw(doc: TimerDocument): CancelOutcome {
  if (doc.timer === undefined) return 'notFound'
  if (doc.timer.message !== undefined) return 'cancelled'
  const firing = lastFiringOf(doc)
  if (firing === undefined) return 'alreadyStarted'
  firing.isCancelled = true
  return 'cancelled'
}
