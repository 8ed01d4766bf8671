import { TransactionEndedError, type Clock } from '@litebus/core'
import {
  assertStorable,
  type MessageAppender,
  type NewMessage,
  type PendingTimer,
  type ScheduleRow,
  type TimerKey,
  type TimerStore,
} from '@litebus/core/adapter'
import { timerLimits } from '@litebus/core/internal'
import type { MemoryTransaction, OpenTransaction, Transactions } from './transaction.ts'

/** A pending timer with its due time or, without a message, a fired one with the time at which it fired. */
interface Timer {
  readonly at: number
  readonly key?: string
  readonly message?: NewMessage
}

/** Timers that can also be listed. */
export interface MemoryTimers extends TimerStore<MemoryTransaction> {
  pending(): readonly PendingTimer[]
}

const nameOf = ({ key, contractName, tenantId = '' }: TimerKey): string =>
  JSON.stringify(['timer', key, contractName, tenantId])

/** Creates the timers and schedules of a storage. */
export function createMemoryTimers(
  inbox: MessageAppender<MemoryTransaction>,
  transactions: Transactions,
  clock: Clock,
): MemoryTimers {
  const timers = new Map<string, Timer>()
  /** The values that open transactions have written; undefined for a removal. Such timers do not fire. */
  const uncommitted = new Map<string, Timer | undefined>()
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
  /** Locks a timer until the transaction ends, replaces it, and returns what it was. */
  const replace = async (
    name: string,
    next: (old: Timer | undefined) => Timer | undefined,
    handle?: MemoryTransaction,
  ): Promise<Timer | undefined> => {
    if (handle === undefined) return inOwnTransaction((own) => replace(name, next, own))
    const transaction = transactions.use(handle)
    await transactions.takeTurn(name, transaction)
    if (transaction.end === 'committed') return replace(name, next)
    if (!transaction.isOpen) throw new TransactionEndedError()
    const isWritten = uncommitted.has(name)
    const old = (isWritten ? uncommitted : timers).get(name)
    const timer = next(old)
    uncommitted.set(name, timer)
    transaction.ends.push((committed) => {
      if (isWritten && !committed) uncommitted.set(name, old)
      else uncommitted.delete(name)
      if (!committed) return
      if (timer === undefined) timers.delete(name)
      else timers.set(name, timer)
    })
    return old
  }
  return {
    async set({ key, message, due }, transaction) {
      assertStorable([{ ...message, visibility: due }])
      const at = 'at' in due ? due.at.getTime() : clock.now() + due.afterMs
      const old = await replace(nameOf({ ...message, key }), () => ({ at, key, message }), transaction)
      return old?.message === undefined ? 'scheduled' : 'rescheduled'
    },
    async cancel(key, transaction) {
      const old = await replace(
        nameOf(key),
        (timer) => (timer?.message === undefined ? timer : undefined),
        transaction,
      )
      if (old === undefined) return 'notFound'
      return old.message === undefined ? 'alreadyStarted' : 'cancelled'
    },
    pending: () =>
      [...timers.values()].flatMap(({ at, key, message }) => {
        if (key === undefined || message === undefined) return []
        const { contractName, tenantId = '' } = message
        return { contractName, key, ...(tenantId === '' ? {} : { tenantId }), dueAt: new Date(at) }
      }),
    state() {
      let nextTimerAt: number | undefined
      for (const { at, message } of timers.values())
        if (message !== undefined) nextTimerAt = Math.min(at, nextTimerAt ?? at)
      return Promise.resolve({ now: clock.now(), nextTimerAt, schedules: [...schedules.values()] })
    },
    fire: (rowsOf) =>
      inOwnTransaction(async (transaction) => {
        await transactions.takeTurn('timers', transaction)
        const now = clock.now()
        for (const [name, { at, message }] of timers)
          if (message === undefined && at < now - timerLimits.firedMs) timers.delete(name)
        const due = [...timers]
          .filter(
            ([name, { at, message }]) => message !== undefined && at <= now && !transactions.isLocked(name),
          )
          .sort(([, a], [, b]) => a.at - b.at)
          .slice(0, timerLimits.batchSize)
        await Promise.all(due.map(([name]) => replace(name, () => ({ at: now }), transaction)))
        await inbox.append(
          due.flatMap(([, { message }]) => (message === undefined ? [] : rowsOf(message))),
          { transaction },
        )
        return due.length
      }),
    advance: (schedule, expectedAt, messages) =>
      inOwnTransaction(async (transaction) => {
        await transactions.takeTurn('timers', transaction)
        const key = JSON.stringify([schedule.name, schedule.expression])
        if (schedules.has(key) && schedules.get(key)?.nextAt !== expectedAt) return false
        await inbox.append(messages, { transaction })
        for (const [other, { name, nextAt }] of schedules)
          if (name === schedule.name && nextAt < clock.now() - timerLimits.replacedMs) schedules.delete(other)
        schedules.set(key, schedule)
        return true
      }),
  }
}
