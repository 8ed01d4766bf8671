import type { CancelOutcome, Clock } from '@litebus/core'
import type { NewMessage, TimerSeries } from '@litebus/core/adapter'
import { freeId, isPastDeadline, joinedTimer, withTimes } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import type { OpenTransaction } from './transaction.ts'
import { TransactionalMap } from './transactional-map.ts'

/** A pending timer with its due time or, without a message, a fired one with the time at which it fired. */
export interface Timer {
  readonly at: number
  readonly key?: string
  readonly firingId?: string
  readonly firedMessageId?: string
  readonly message?: NewMessage | undefined
  readonly idSeed?: string | undefined
  readonly deadline?: number | undefined
  readonly isUnique?: boolean | undefined
  readonly series?: TimerSeries | undefined
  /** The inbox rows of the previous tick. */
  readonly tickIds?: readonly string[] | undefined
}

/** A fired timer for which no handler has started. */
interface Firing {
  readonly at: number
  readonly isCancelled: boolean
  /** The name of its timer, if that can have several firings. */
  readonly owner?: string
  /** The inbox rows of a unique or debounced timer. */
  readonly rowIds?: readonly string[]
}

/** What a call found and, unless it was a cancel, the id of the message that serves it. */
export interface Answer {
  readonly found: CancelOutcome
  readonly messageId: string | undefined
}

/** The timers by name, and the rules by which a call changes one. */
export interface TimerTable {
  readonly timers: TransactionalMap<Timer>
  readonly firings: TransactionalMap<Firing>
  /** By `callId`. */
  readonly calls: TransactionalMap<
    Answer & {
      readonly at: number
      readonly order: number
      readonly position?: number | undefined
      readonly senderId?: string | undefined
    }
  >
  /** The message ids that were derived from an `idSeed`, with their due times. */
  readonly reservedIds: TransactionalMap<{ readonly at: number }>
  /** Gives the message of a timer with an `idSeed` an id that is neither reserved nor among `used`, and reserves it. */
  readonly withDerivedId: (
    timer: Timer,
    transaction: OpenTransaction,
    used?: ReadonlyMap<string, unknown>,
  ) => Timer
  /** Sets a timer or, without `next`, cancels it. No other transaction may hold its lock. */
  readonly apply: (
    name: string,
    next: Timer | undefined,
    transaction: OpenTransaction,
  ) => Answer & { readonly isJoined: boolean }
  /** The timer that `next` would join or replace, as a transaction sees it, with the id of its message. */
  readonly waiting: (
    name: string,
    next: Timer,
    transaction: OpenTransaction,
  ) => (Timer & { readonly id: string | undefined }) | undefined
  /** Gives the waiting rows of a fired unique timer the body of `next`. If they cannot take it, the timer counts as started. */
  readonly passPayload: (name: string, next: Timer, transaction: OpenTransaction) => void
  /** Whether an inbox row is waiting or leased. */
  readonly isQueued: (id: string) => boolean
}

/** Creates an empty table. */
export function createTimerTable(state: AxisState, clock: Clock): TimerTable {
  const timers = new TransactionalMap<Timer>()
  const firings = new TransactionalMap<Firing>()
  const reservedIds = new TransactionalMap<{ readonly at: number }>()
  const isQueued = (id: string): boolean => state.byId.get(id)?.place === 'queue'

  const withdraw = (timer: Timer | undefined, transaction: OpenTransaction): CancelOutcome => {
    if (timer === undefined) return 'notFound'
    const { at, message, firingId = '' } = timer
    if (message !== undefined) return 'cancelled'
    if (firings.latest(firingId) === undefined) return 'alreadyStarted'
    firings.write(firingId, { at, isCancelled: true }, transaction)
    return 'cancelled'
  }
  /** Returns the message id of the waiting unique timer that stands in for `next`, if there is one. */
  const join = (name: string, next: Timer, transaction: OpenTransaction): string | undefined => {
    const old = timers.latest(name)
    if (next.isUnique !== true || old?.isUnique !== true) return undefined
    const { message, firingId = '' } = old
    if (message !== undefined) {
      timers.write(name, joinedTimer(next, old), transaction)
      return message.id
    }
    const firing = firings.latest(firingId)
    if (firing?.rowIds?.every(isQueued) !== true) return undefined
    // The write keeps the job from starting before the commit.
    firings.write(firingId, firing, transaction)
    return old.firedMessageId
  }
  const hasEarlierFiring = (name: string, old: Timer | undefined): boolean =>
    [...firings.committed].some(
      ([id, { owner, rowIds }]) => owner === name && id !== old?.firingId && rowIds?.every(isQueued) === true,
    )
  const replace = (name: string, next: Timer, transaction: OpenTransaction): CancelOutcome => {
    const old = timers.latest(name)
    let found: CancelOutcome = 'notFound'
    // After its deadline, a message keeps its place in the inbox, unless an earlier one still waits there.
    if (!isPastDeadline(old, next, clock.now())) found = withdraw(old, transaction)
    else if (hasEarlierFiring(name, old)) withdraw(old, transaction)
    timers.write(
      name,
      withTimes({ ...next, tickIds: old?.tickIds }, found === 'cancelled' ? old : undefined),
      transaction,
    )
    return found
  }
  const remove = (name: string, transaction: OpenTransaction): CancelOutcome => {
    const found = withdraw(timers.latest(name), transaction)
    if (found === 'cancelled') timers.write(name, undefined, transaction)
    for (const [id, { at, owner }] of firings.committed)
      if (owner === name) firings.write(id, { at, isCancelled: true }, transaction)
    return found
  }
  const withDerivedId: TimerTable['withDerivedId'] = ({ idSeed, ...timer }, transaction, used) => {
    if (idSeed === undefined || timer.message === undefined) return timer
    const id = freeId(
      { has: (one) => reservedIds.latest(one) !== undefined || used?.has(one) === true },
      idSeed,
    )
    reservedIds.write(id, { at: Math.max(timer.at, clock.now()) }, transaction)
    return { ...timer, message: { ...timer.message, id } }
  }
  return {
    reservedIds,
    withDerivedId,
    timers,
    firings,
    calls: new TransactionalMap(),
    isQueued,
    passPayload(name, { isUnique, message }, transaction) {
      const old = timers.latest(name)
      const { rowIds } = firings.latest(old?.firingId ?? '') ?? {}
      if (
        isUnique !== true ||
        old?.isUnique !== true ||
        message === undefined ||
        rowIds?.every(isQueued) !== true
      )
        return
      const hasVersion = (row: Row): boolean => row.message.contractVersion === message.contractVersion
      const stale = rowIds
        .flatMap((id) => state.byId.get(id) ?? [])
        .filter((row) => !hasVersion(row) || Buffer.compare(row.message.body, message.body) !== 0)
      if (stale.every((row) => hasVersion(row) && (row.lease ?? row.lostLease) === undefined))
        for (const row of stale) row.message = { ...row.message, body: message.body }
      else timers.write(name, undefined, transaction)
    },
    apply(name, given, transaction) {
      const joinedId = given && join(name, given, transaction)
      if (joinedId !== undefined) return { found: 'cancelled', messageId: joinedId, isJoined: true }
      const unusedId = timers.latest(name)?.message?.id ?? ''
      if (reservedIds.latest(unusedId) !== undefined) reservedIds.write(unusedId, undefined, transaction)
      const next = given && withDerivedId(given, transaction)
      const found = next === undefined ? remove(name, transaction) : replace(name, next, transaction)
      return { found, messageId: next?.message?.id, isJoined: false }
    },
    waiting(name, next, transaction) {
      const old = transaction.turns.has(name) ? timers.latest(name) : timers.committed.get(name)
      if (old?.message !== undefined) return { ...old, id: old.message.id }
      const firing = firings.committed.get(old?.firingId ?? '')
      if (old === undefined || firing === undefined || isPastDeadline(old, next, clock.now()))
        return undefined
      return firing.rowIds?.every(isQueued) === false ? undefined : { ...old, id: old.firedMessageId }
    },
  }
}
