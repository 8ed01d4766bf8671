import { TransactionEndedError, uuidV7, type CancelOutcome, type Clock } from '@litebus/core'
import {
  assertStorable,
  type FireOptions,
  type JobStore,
  type MessageAppender,
  type NewMessage,
  type NewTimer,
  type PendingTimer,
  type ScheduleRow,
  type ServiceChange,
  type TimerCall,
  type TimerInbox,
  type TimerKey,
  type TimerRules,
  type TimerSeries,
  type TimerStore,
} from '@litebus/core/adapter'
import { andThen, appendTimers, createKeyedQueue, timerLimits } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { TransactionalMap } from './transactional-map.ts'
import type { MemoryTransaction, OpenTransaction, Transactions } from './transaction.ts'

/** A pending timer with its due time or, without a message, a fired one with the time at which it fired. */
interface Timer {
  readonly at: number
  readonly key?: string
  readonly firingId?: string
  readonly firedMessageId?: string
  readonly message?: NewMessage | undefined
  readonly deadline?: number | undefined
  readonly isUnique?: boolean | undefined
  readonly series?: TimerSeries | undefined
}

/** A fired timer for which no handler has started. */
interface Firing {
  readonly at: number
  readonly isCancelled: boolean
  /** The name of its timer, if that can have several firings. */
  readonly owner?: string
  /** The inbox rows of a unique timer. */
  readonly rowIds?: readonly string[]
}

/** Timers that can also be listed. */
export interface MemoryTimers extends TimerStore<MemoryTransaction> {
  readonly setWhenReady: NonNullable<TimerStore<MemoryTransaction>['setWhenReady']>
  /** The members that timers add to the inbox. */
  readonly inbox: TimerInbox
  /** The pending timers as jobs. */
  readonly jobs: Pick<JobStore, 'read' | 'cancel'>
  pending(): readonly PendingTimer[]
  bodies(): readonly Uint8Array[]
  /** Deletes the pending timers whose message matches, and returns their names. */
  remove(matches: (message: NewMessage) => boolean, isPreview: boolean): Promise<readonly string[]>
  /** The message ids of the fired timers of a business key, latest first. */
  fired(key: string): readonly string[]
  /** Makes an operator's change. Returns the ids of its messages, or undefined if its object does not exist. */
  operate(
    change: Exclude<ServiceChange, { action: 'unsubscribe' | 'endSaga' }>,
    isPreview: boolean,
  ): Promise<readonly string[] | undefined>
}

const nameOf = ({ key, contractName, tenantId = '' }: TimerKey): string =>
  JSON.stringify(['timer', key, contractName, tenantId])

/** Applies the deadline of a timer, and the times that it inherits from the waiting one that it replaces. */
function withTimes(next: Timer, old: Timer | undefined): Timer {
  if (old?.series !== undefined && old.series.recurrence === next.series?.recurrence)
    return { ...next, at: old.at, series: old.series }
  if (next.deadline === undefined) return next
  const deadline = Math.min(next.deadline, old?.deadline ?? Infinity)
  return { ...next, deadline, at: Math.min(next.at, deadline) }
}

/** Creates the timers and schedules of a storage. */
export function createMemoryTimers(
  inbox: MessageAppender<MemoryTransaction>,
  state: AxisState,
  transactions: Transactions,
  clock: Clock,
): MemoryTimers {
  const timers = new TransactionalMap<Timer>()
  const firings = new TransactionalMap<Firing>()
  const calls = new TransactionalMap<{
    readonly at: number
    readonly found: CancelOutcome
    readonly messageId: string | undefined
  }>()
  /** Later calls of a serialized transaction wait behind its first, as statements on one connection do. */
  const turns = new WeakMap<OpenTransaction, Promise<void>>()
  const inOrder = createKeyedQueue()
  const schedules = new Map<string, ScheduleRow>()

  const inOwnTransaction = async <T>(work: (transaction: OpenTransaction) => Promise<T>): Promise<T> => {
    const transaction = transactions.begin()
    try {
      const result = await work(transaction)
      transaction.commit()
      return result
    } finally {
      transaction.rollback()
    }
  }
  /** Locks a timer until the transaction ends, and cancels it. Sets `next` in its place, if given. */
  const change = async (
    call: TimerKey & TimerCall & TimerRules,
    next: Timer | undefined,
    transaction?: OpenTransaction,
  ): Promise<CancelOutcome> => {
    if (transaction === undefined) return inOwnTransaction((own) => change(call, next, own))
    const name = nameOf(call)
    if (call.isSerialized === true) turns.set(transaction, transactions.takeTurn('many timers', transaction))
    if (turns.has(transaction)) await turns.get(transaction)
    await transactions.takeTurn(name, transaction)
    if (transaction.end === 'committed') return inOrder(transaction, () => change(call, next))
    if (!transaction.isOpen) throw new TransactionEndedError()
    const { callId } = call
    const first = callId === undefined ? undefined : calls.latest(callId)
    if (first?.messageId !== undefined) call.onRepeat?.(first.messageId)
    if (first !== undefined) return first.found
    for (const id of call.undoes ?? []) calls.write(id, undefined, transaction)
    const joinedId = next && join(name, next, transaction)
    let found: CancelOutcome = 'cancelled'
    if (joinedId !== undefined) call.onJoin?.(joinedId)
    else found = next === undefined ? remove(name, transaction) : replace(name, next, transaction)
    if (callId !== undefined)
      calls.write(callId, { at: clock.now(), found, messageId: joinedId ?? next?.message?.id }, transaction)
    return found
  }
  /** Returns the message id of the waiting unique timer that stands in for `next`, if there is one. */
  const join = (name: string, next: Timer, transaction: OpenTransaction): string | undefined => {
    const old = timers.latest(name)
    if (next.isUnique !== true || old?.isUnique !== true) return undefined
    const { message, firingId = '' } = old
    if (message !== undefined) {
      const at = next.deadline === undefined ? Math.min(old.at, next.at) : next.at
      timers.write(name, withTimes({ ...next, at, message }, old), transaction)
      return message.id
    }
    const firing = firings.latest(firingId)
    if (firing?.rowIds?.every((id) => state.byId.get(id)?.place === 'queue') !== true) return undefined
    // The write keeps the job from starting before the commit.
    firings.write(firingId, firing, transaction)
    return old.firedMessageId
  }
  const replace = (name: string, next: Timer, transaction: OpenTransaction): CancelOutcome => {
    const old = timers.latest(name)
    const keepsPlace =
      next.deadline !== undefined &&
      next.isUnique !== true &&
      old?.message === undefined &&
      (old?.deadline ?? Infinity) <= clock.now()
    const found = keepsPlace ? 'notFound' : withdraw(old, transaction)
    timers.write(name, withTimes(next, found === 'cancelled' ? old : undefined), transaction)
    return found
  }
  const remove = (name: string, transaction: OpenTransaction): CancelOutcome => {
    const found = withdraw(timers.latest(name), transaction)
    if (found === 'cancelled') timers.write(name, undefined, transaction)
    for (const [id, { at, owner }] of firings.committed)
      if (owner === name) firings.write(id, { at, isCancelled: true }, transaction)
    return found
  }
  /** Marks a timer as fired, or advances its series. Returns the message to append. */
  const take = (
    { name, message, ...timer }: Timer & { readonly name: string; readonly message: NewMessage },
    fired: { readonly at: number; readonly firingId: string },
    { tickOf }: FireOptions,
    transaction: OpenTransaction,
  ): NewMessage | undefined => {
    const { series, key = '' } = timer
    if (series === undefined || tickOf === undefined) {
      timers.write(name, { ...timer, ...fired, firedMessageId: message.id }, transaction)
      return message
    }
    const { tickAt, dueAt, message: tick } = tickOf({ ...series, key, message })
    timers.write(name, { key, message, at: dueAt, series: { ...series, tickAt } }, transaction)
    return tick
  }
  const withdraw = (timer: Timer | undefined, transaction: OpenTransaction): CancelOutcome => {
    if (timer === undefined) return 'notFound'
    const { at, message, firingId = '' } = timer
    if (message !== undefined) return 'cancelled'
    if (firings.latest(firingId) === undefined) return 'alreadyStarted'
    firings.write(firingId, { at, isCancelled: true }, transaction)
    return 'cancelled'
  }
  const pendingAmong = (ids: ReadonlySet<string>): (NewMessage & { readonly name: string })[] =>
    [...timers.committed].flatMap(([name, { message, series }]) =>
      message !== undefined && series === undefined && ids.has(message.id) ? { ...message, name } : [],
    )
  const set = async (
    { message, due, ...call }: NewTimer,
    transaction?: OpenTransaction,
  ): ReturnType<TimerStore['set']> => {
    assertStorable([{ ...message, visibility: due }])
    const at = 'at' in due ? due.at.getTime() : clock.now() + due.afterMs
    const { key, maxWaitMs, isUnique, series } = call
    const deadline = maxWaitMs === undefined ? undefined : clock.now() + maxWaitMs
    const found = await change(
      { ...message, ...call },
      { at, key, message, deadline, isUnique, series },
      transaction,
    )
    return found === 'cancelled' ? 'rescheduled' : 'scheduled'
  }
  /** Binds a call to its transaction at once, and makes it when it and the earlier ones are prepared. */
  const whenReady =
    <TCall, T>(make: (call: TCall, transaction?: OpenTransaction) => Promise<T>) =>
    async (call: TCall | Promise<TCall>, handle?: MemoryTransaction): Promise<T> => {
      const transaction = handle === undefined ? undefined : transactions.use(handle)
      const prepared = inOrder(transaction, () => call)
      return andThen(prepared, (ready) => make(ready, transaction))
    }
  return {
    appliesRules: true,
    jobs: {
      read: (ids) =>
        Promise.resolve(
          pendingAmong(new Set(ids)).map(({ id, contractName }) => ({ id, contractName, state: 'awaiting' })),
        ),
      cancel: (id) =>
        inOwnTransaction(async (transaction) => {
          const [timer] = pendingAmong(new Set([id]))
          if (timer === undefined) return false
          await transactions.takeTurn(timer.name, transaction)
          if (timers.latest(timer.name)?.message?.id !== id) return false
          timers.write(timer.name, undefined, transaction)
          return true
        }),
    },
    set: whenReady(set),
    setWhenReady: whenReady(set),
    cancel: whenReady((call, transaction) => change(call, undefined, transaction)),
    inbox: {
      startTimers(ids) {
        if (ids.some((id) => firings.isWritten(id))) return Promise.resolve(undefined)
        for (const id of ids) if (firings.latest(id)?.isCancelled === false) firings.committed.delete(id)
        return Promise.resolve(ids.filter((id) => firings.committed.has(id)))
      },
      forgetTimerCalls(ids) {
        for (const id of ids) calls.committed.delete(id)
        return Promise.resolve()
      },
    },
    prune() {
      const now = clock.now()
      for (const [id, { at }] of calls.committed)
        if (at < now - timerLimits.callMs) calls.committed.delete(id)
      const expired = new Set(
        [...firings.committed].flatMap(([id, { at }]) => (at < now - timerLimits.firedMs ? id : [])),
      )
      // A cancelled firing has to outlast its message, which a pause or a dead letter can hold for any time.
      if (expired.size > 0)
        for (const { place, message } of state.byId.values())
          if (place !== 'done') expired.delete(message.timerId ?? '')
      for (const id of expired) firings.committed.delete(id)
      return Promise.resolve(false)
    },
    pending: () =>
      [...timers.committed.values()].flatMap(({ at, key, message, series }) => {
        if (key === undefined || message === undefined) return []
        const { contractName, tenantId = '' } = message
        return {
          contractName,
          key,
          ...(tenantId === '' ? {} : { tenantId }),
          dueAt: new Date(at),
          ...(series && { recurrence: series.recurrence }),
        }
      }),
    bodies: () => [...timers.committed.values()].flatMap(({ message }) => (message ? [message.body] : [])),
    async remove(matches, isPreview) {
      const isMatch = (name: string): boolean => {
        const message = timers.committed.get(name)?.message
        return message !== undefined && matches(message)
      }
      const names = [...timers.committed.keys()].filter(isMatch)
      for (const name of isPreview ? [] : names)
        await inOwnTransaction(async (transaction) => {
          await transactions.takeTurn(name, transaction)
          if (isMatch(name)) timers.write(name, undefined, transaction)
        })
      return names
    },
    fired: (key) =>
      [...timers.committed.values()]
        .filter((timer) => timer.key === key)
        .sort((a, b) => b.at - a.at)
        .flatMap(({ firedMessageId }) => firedMessageId ?? []),
    operate: (request, isPreview) =>
      inOwnTransaction(async (transaction) => {
        if (request.action === 'runSchedule') {
          const key = JSON.stringify([request.name, request.expression])
          const row = schedules.get(key)
          if (row !== undefined && !isPreview)
            schedules.set(key, { ...row, requestedAt: Math.max(clock.now(), (row.requestedAt ?? 0) + 1) })
          return row && []
        }
        const name = nameOf(request.timer)
        if (!isPreview) await transactions.takeTurn(name, transaction)
        const timer = timers.committed.get(name)
        if (timer?.message === undefined) return undefined
        if (!isPreview)
          timers.write(
            name,
            'to' in request ? { ...timer, at: request.to.getTime() } : undefined,
            transaction,
          )
        return [timer.message.id]
      }),
    countPending() {
      const counts = new Map<string, number>()
      for (const { message } of timers.committed.values())
        if (message !== undefined)
          counts.set(message.contractName, (counts.get(message.contractName) ?? 0) + 1)
      return Promise.resolve(counts)
    },
    state() {
      let nextTimerAt: number | undefined
      for (const { at, message } of timers.committed.values())
        if (message !== undefined) nextTimerAt = Math.min(at, nextTimerAt ?? at)
      return Promise.resolve({ now: clock.now(), nextTimerAt, schedules: [...schedules.values()] })
    },
    fire: (rowsOf, { isCancellable = false, ...options } = {}) =>
      inOwnTransaction(async (transaction) => {
        await transactions.takeTurn('timers', transaction)
        const now = clock.now()
        for (const [name, { at, message, firingId = '' }] of timers.committed)
          if (message === undefined && at < now - timerLimits.firedMs && !firings.committed.has(firingId))
            timers.committed.delete(name)
        const due = [...timers.committed]
          .flatMap(([name, timer]) => {
            const { at, message } = timer
            return message !== undefined && at <= now && !transactions.isLocked(name)
              ? { ...timer, name, message }
              : []
          })
          .filter(({ series }) => series === undefined || options.tickOf !== undefined)
          .sort((a, b) => a.at - b.at)
          .slice(0, timerLimits.batchSize)
        await Promise.all(due.map(({ name }) => transactions.takeTurn(name, transaction)))
        const messages = due.flatMap((timer) => {
          const firingId = uuidV7()
          const message = take(timer, { at: now, firingId }, options, transaction)
          if (message === undefined || !isCancellable) return message ?? []
          const firing = {
            at: now,
            isCancelled: false,
            ...((timer.series ?? timer.deadline) !== undefined && { owner: timer.name }),
            ...(timer.isUnique === true && { rowIds: rowsOf(message).map(({ id }) => id) }),
          }
          firings.write(firingId, firing, transaction)
          return { ...message, timerId: firingId }
        })
        await appendTimers(messages, {
          ...options,
          rowsOf,
          append: (rows) => inbox.append(rows, { transaction }),
          park: (ids, failure) =>
            transaction.ends.push(() => {
              for (const row of ids.flatMap((id) => state.byId.get(id) ?? [])) state.park(row, failure, now)
            }),
        })
        return due.length
      }),
    advance: (schedule, expectedAt, messages) =>
      inOwnTransaction(async (transaction) => {
        await transactions.takeTurn('timers', transaction)
        const key = JSON.stringify([schedule.name, schedule.expression])
        if (schedules.has(key) && schedules.get(key)?.nextAt !== expectedAt) return false
        await inbox.append(messages, { transaction })
        const requestedAt = schedules.get(key)?.requestedAt
        for (const [other, { name, nextAt }] of schedules)
          if (name === schedule.name && nextAt < clock.now() - timerLimits.replacedMs) schedules.delete(other)
        schedules.set(key, requestedAt === undefined ? schedule : { ...schedule, requestedAt })
        return true
      }),
  }
}
