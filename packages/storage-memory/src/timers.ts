import { TransactionEndedError, type CancelOutcome, type Clock } from '@litebus/core'
import type {
  JobRecord,
  JobStore,
  MessageAppender,
  NewMessage,
  NewTimer,
  PendingTimer,
  ScheduleRow,
  ServiceChange,
  TimerCall,
  TimerInbox,
  TimerKey,
  TimerStore,
} from '@litebus/core/adapter'
import {
  uuidV7,
  assertStorable,
  isOutdatedCall,
  isUniqueJob,
  uniqueSendPrefix,
  andThen,
  appendTimers,
  createKeyedQueue,
  keyIdOf,
  timerLimits,
} from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { askOtherPartitions, isActiveAfter } from './senders.ts'
import { createFiring } from './timer-firing.ts'
import { hasKey, nameOf } from './timer-names.ts'
import { createTimerTable, type Answer, type Timer } from './timer-table.ts'
import { createTriggers } from './timer-triggers.ts'
import type { MemoryTransaction, OpenTransaction, Transactions } from './transaction.ts'

/** Timers that can also be listed. */
export interface MemoryTimers extends TimerStore<MemoryTransaction> {
  /** Whether a timer was cancelled after this firing. */
  readonly isCancelled: (timerId: string) => boolean
  readonly setWhenReady: TimerStore<MemoryTransaction>['setWhenReady']
  readonly trigger: TimerStore<MemoryTransaction>['trigger']
  /** The members that timers add to the inbox. */
  readonly inbox: TimerInbox
  /** The pending timers as jobs. */
  readonly jobs: Pick<JobStore, 'read' | 'cancel'>
  pending(withVersions?: boolean, withMessages?: boolean): readonly PendingTimer[]
  messages(): readonly NewMessage[]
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

const outcomeOf = (found: CancelOutcome): 'scheduled' | 'rescheduled' =>
  found === 'cancelled' ? 'rescheduled' : 'scheduled'

const isSent = ({ key = '' }: Timer): boolean => key.startsWith(uniqueSendPrefix)

/** Passes one batch of unique sends per contract and priority, and one of all other timers. */
function createBatchFilter(): (timer: Timer) => boolean {
  const counts = new Map<string, number>()
  return (timer) => {
    const share = isSent(timer) ? JSON.stringify([timer.message?.contractName, timer.message?.priority]) : ''
    const count = (counts.get(share) ?? 0) + 1
    counts.set(share, count)
    return count <= timerLimits.batchSize
  }
}

/** Creates the timers and schedules of a storage. */
export function createMemoryTimers(
  inbox: MessageAppender<MemoryTransaction>,
  state: AxisState,
  transactions: Transactions,
  clock: Clock,
): MemoryTimers {
  const table = createTimerTable(state, clock)
  const { timers, firings, calls } = table
  const triggers = createTriggers(table, transactions, clock)
  /** The calls of a transaction run one after another, as statements on one connection do. */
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
  const lockMerged = async (name: string, transaction: OpenTransaction): Promise<void> => {
    await transactions.takeTurn(name, transaction)
    triggers.mergeInto(name)
  }
  /** Locks a timer until the transaction ends, and cancels it. Sets `next` in its place, if given. */
  const change = async (
    call: TimerKey & Partial<NewTimer>,
    next: Timer | undefined,
    transaction?: OpenTransaction,
  ): Promise<CancelOutcome> => {
    if (transaction === undefined) return inOwnTransaction((own) => change(call, next, own))
    const name = nameOf(call)
    if (call.isSerialized === true) await transactions.takeTurn('many timers', transaction)
    const sent = nameOf({ ...call, key: uniqueSendPrefix + call.key })
    const endsSend =
      next === undefined && (timers.latest(sent) ?? triggers.log.latest(sent, transaction)) !== undefined
    const names = endsSend ? [name, sent] : [name]
    for (const one of names) await transactions.takeTurn(one, transaction)
    if (transaction.end === 'committed') return change(call, next)
    if (!transaction.isOpen) throw new TransactionEndedError()
    return once(call, transaction, () => {
      if (next === undefined) {
        const all = names.map((one) => cancelOne(one, transaction))
        const found = (['cancelled', 'alreadyStarted'] as const).find((one) => all.includes(one))
        return { found: found ?? 'notFound', messageId: undefined }
      }
      const hadTriggers = call.isUnique !== true && triggers.log.drop(name, transaction).length > 0
      const { found, messageId, isJoined } = table.apply(name, next, transaction)
      if (isJoined) call.onJoin?.(String(messageId))
      else if (call.idSeed !== undefined) call.onDerive?.(String(messageId))
      return { found: hadTriggers ? 'cancelled' : found, messageId }
    })
  }
  const cancelOne = (name: string, transaction: OpenTransaction): CancelOutcome => {
    const dropped = triggers.log.drop(name, transaction)
    for (const timer of [timers.latest(name), ...dropped]) recordCancel(timer, transaction)
    const { found } = table.apply(name, undefined, transaction)
    if (dropped.length === 0) return found
    timers.write(name, undefined, transaction)
    return 'cancelled'
  }
  const recordCancel = (timer: Timer | undefined, transaction: OpenTransaction): void => {
    if (timer?.message === undefined || !isSent(timer)) return
    const { id, contractName } = timer.message
    transaction.ends.push((isCommitted) => {
      if (isCommitted)
        triggers.ended.set(id, { at: clock.now(), record: { id, contractName, state: 'cancelled' } })
    })
  }
  let callCount = 0
  /** Makes a call, unless it is a repeat. */
  const once = (
    { callId, senderId, undoes = [], rerunMark, onRepeat }: TimerCall,
    transaction: OpenTransaction,
    make: () => Answer,
  ): CancelOutcome => {
    const known = callId === undefined || undoes.includes(callId) ? undefined : calls.latest(callId)
    const isOutdated = known && isOutdatedCall(known, calls.latest(rerunMark?.id ?? ''), rerunMark)
    const first = isOutdated === true ? undefined : known
    if (first?.messageId !== undefined) onRepeat?.(first.messageId)
    if (first !== undefined) return first.found
    for (const id of undoes) calls.write(id, undefined, transaction)
    const answer = { ...make(), at: clock.now(), order: ++callCount, position: rerunMark?.position }
    if (callId !== undefined) calls.write(callId, { ...answer, senderId }, transaction)
    if (rerunMark !== undefined && (answer.messageId !== undefined || answer.found === 'cancelled'))
      calls.write(rerunMark.id, answer, transaction)
    return answer.found
  }
  const { take, findUnstarted, isUnderWay } = createFiring(state, table, clock)
  /** The committed timers, followed by the triggers that cannot be merged yet. */
  const stored = (): (readonly [string, Timer])[] => {
    triggers.merge()
    return [...timers.committed, ...triggers.log.committed()]
  }
  const pendingAmong = (ids: ReadonlySet<string>): (NewMessage & { readonly name: string })[] =>
    stored().flatMap(([name, { message, series }]) =>
      message !== undefined && series === undefined && ids.has(message.id) ? { ...message, name } : [],
    )
  const timerOf = ({ key, message, due, maxWaitMs, isUnique, series, idSeed }: NewTimer): Timer => {
    assertStorable([{ ...message, visibility: due }])
    const at = 'at' in due ? due.at.getTime() : clock.now() + due.afterMs
    const deadline = maxWaitMs === undefined ? undefined : clock.now() + maxWaitMs
    return { at, key, message, deadline, isUnique, series, idSeed }
  }
  const set = async (call: NewTimer, transaction?: OpenTransaction): ReturnType<TimerStore['set']> =>
    outcomeOf(await change({ ...call.message, ...call }, timerOf(call), transaction))
  const trigger = async (
    given: readonly NewTimer[],
    transaction?: OpenTransaction,
    isAlone = false,
  ): ReturnType<TimerStore['trigger']> => {
    if (transaction === undefined) return inOwnTransaction((own) => trigger(given, own, true))
    const all = given.map((call) => ({ ...call, rerunMark: undefined, next: timerOf(call), isAlone }))
    // Only a repeat of an uncommitted call waits here.
    for (const { callId } of all) if (callId !== undefined) await transactions.takeTurn(callId, transaction)
    if (transaction.end === 'committed') return trigger(given)
    if (!transaction.isOpen) throw new TransactionEndedError()
    return all.map((call) =>
      outcomeOf(
        once(call, transaction, () => triggers.add(nameOf({ ...call.message, ...call }), call, transaction)),
      ),
    )
  }
  /** Binds a call to its transaction at once, and makes it when it is prepared. */
  const whenReady =
    <TCall, T>(make: (call: TCall, transaction?: OpenTransaction) => Promise<T>) =>
    async (call: TCall | Promise<TCall>, handle?: MemoryTransaction): Promise<T> => {
      if (handle === undefined) return andThen(call, (ready) => make(ready))
      const transaction = transactions.use(handle)
      return inOrder(transaction, () => andThen(call, (ready) => make(ready, transaction)))
    }
  return {
    merge() {
      triggers.merge()
      return Promise.resolve(false)
    },
    jobs: {
      read: (ids) =>
        Promise.resolve([
          ...pendingAmong(new Set(ids)).map(({ id, contractName, tenantId }): JobRecord => ({
            id,
            contractName,
            ...(tenantId !== undefined && { tenantId }),
            state: 'awaiting',
          })),
          ...ids.flatMap((id) => triggers.ended.get(id)?.record ?? []),
        ]),
      cancel: (id) =>
        inOwnTransaction(async (transaction) => {
          const [timer] = pendingAmong(new Set([id]))
          if (timer === undefined) return false
          await lockMerged(timer.name, transaction)
          if (timers.latest(timer.name)?.message?.id !== id) return false
          recordCancel(timers.latest(timer.name), transaction)
          timers.write(timer.name, undefined, transaction)
          return true
        }),
    },
    set: whenReady(set),
    setWhenReady: whenReady(set),
    trigger: whenReady(trigger),
    cancel: whenReady((call, transaction) => change(call, undefined, transaction)),
    hasKey: (...given) => Promise.resolve(hasKey(table, triggers, ...given)),
    inbox: {
      startTimers(ids) {
        triggers.merge()
        if (ids.some((id) => firings.isWritten(id))) return Promise.resolve(undefined)
        for (const id of ids) if (firings.latest(id)?.isCancelled === false) firings.committed.delete(id)
        return Promise.resolve(ids.filter((id) => firings.committed.has(id)))
      },
      forgetTimerCalls(ids) {
        for (const id of ids) calls.committed.delete(id)
        return Promise.resolve()
      },
    },
    async prune(elsewhere) {
      const now = clock.now()
      const before = now - timerLimits.callMs
      const old = [...calls.committed].filter(([, { at }]) => at < before)
      const senders = old.map(([, { senderId }]) => senderId)
      const mayBeElsewhere =
        elsewhere && (await askOtherPartitions(state, senders, { elsewhere, ageMs: timerLimits.callMs }))
      for (const [id, { senderId }] of old)
        if (!isActiveAfter(state, [senderId], before) && mayBeElsewhere?.(senderId) !== true)
          calls.committed.delete(id)
      for (const records of [table.reservedIds.committed, triggers.ended])
        for (const [id, { at }] of records) if (at < before) records.delete(id)
      const expired = new Set(
        [...firings.committed].flatMap(([id, { at }]) => (at < now - timerLimits.firedMs ? id : [])),
      )
      // A cancelled firing has to outlast its message, which a pause or a dead letter can hold for any time.
      if (expired.size > 0)
        for (const { place, message } of state.byId.values())
          if (place !== 'done') expired.delete(message.timerId ?? '')
      for (const id of expired) firings.committed.delete(id)
      return false
    },
    isCancelled: (id) => firings.committed.get(id)?.isCancelled === true,
    pending: (withVersions = false, withMessages = false) =>
      [...new Map(stored()).values()].flatMap(({ at, key, message, series }) => {
        if (key === undefined || message === undefined) return []
        const { contractName, contractVersion, tenantId = '' } = message
        const encryptionKey = keyIdOf(message.body)
        return {
          contractName,
          ...(withVersions && { contractVersion }),
          ...(withMessages && { message: { id: message.id, body: message.body } }),
          key,
          ...(tenantId === '' ? {} : { tenantId }),
          dueAt: new Date(at),
          ...(series && { recurrence: series.recurrence }),
          ...(encryptionKey !== undefined && { encryptionKey }),
        }
      }),
    messages: () => stored().flatMap(([, { message }]) => message ?? []),
    async remove(matches, isPreview) {
      const isMatch = (timer: Timer | undefined): boolean =>
        timer?.message !== undefined && matches(timer.message)
      const names = stored().flatMap(([name, timer]) => (isMatch(timer) ? name : []))
      for (const name of isPreview ? [] : names)
        await inOwnTransaction(async (transaction) => {
          await lockMerged(name, transaction)
          if (isMatch(timers.latest(name))) timers.write(name, undefined, transaction)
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
        triggers.merge()
        if (!isPreview) await lockMerged(name, transaction)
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
    isUnderWay: (rowIds) => Promise.resolve(isUnderWay(rowIds)),
    findUnstarted: (rowIds) => Promise.resolve(findUnstarted(rowIds)),
    countPending() {
      const counts = new Map<string, number>()
      for (const { message } of new Map(stored()).values())
        if (message !== undefined)
          counts.set(message.contractName, (counts.get(message.contractName) ?? 0) + 1)
      return Promise.resolve(counts)
    },
    state() {
      let nextTimerAt: number | undefined
      for (const [, { at, message }] of stored())
        if (message !== undefined) nextTimerAt = Math.min(at, nextTimerAt ?? at)
      return Promise.resolve({ now: clock.now(), nextTimerAt, schedules: [...schedules.values()] })
    },
    fire: (rowsOf, { isCancellable = false, ...options } = {}) =>
      inOwnTransaction(async (transaction) => {
        await transactions.takeTurn('timers', transaction)
        triggers.merge()
        const idsOf = (message: NewMessage): string[] => rowsOf(message).map(({ id }) => id)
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
          .filter((timer) => options.onlyJobs !== true || isUniqueJob(timer))
          .sort((a, b) => a.at - b.at)
          .filter(createBatchFilter())
        await Promise.all(due.map(({ name }) => transactions.takeTurn(name, transaction)))
        const tickRows = new Map<string, readonly NewMessage[]>()
        const messages = due.flatMap((timer) => {
          const firingId = uuidV7()
          const message = take(timer, { at: now, firingId }, { ...options, rowsOf, tickRows }, transaction)
          if (message === undefined || !isCancellable) return message ?? []
          const firing = {
            at: now,
            isCancelled: false,
            ...((timer.series ?? timer.deadline) !== undefined && { owner: timer.name }),
            ...((timer.isUnique === true || timer.deadline !== undefined) && { rowIds: idsOf(message) }),
          }
          firings.write(firingId, firing, transaction)
          return { ...message, timerId: firingId }
        })
        await appendTimers(messages, {
          ...options,
          rowsOf,
          tickRows,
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
