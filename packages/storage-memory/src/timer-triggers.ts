import type { Clock } from '@litebus/core'
import type { JobRecord, NewMessage, NewTimer } from '@litebus/core/adapter'
import type { Answer, Timer, TimerTable } from './timer-table.ts'
import type { OpenTransaction, Transactions } from './transaction.ts'
import { TriggerLog } from './trigger-log.ts'

/** A call for a unique or debounced timer. */
interface Trigger extends Timer {
  readonly message: NewMessage
  /** The id in its receipt. */
  readonly id: string
  readonly isJob: boolean
}

/** The calls that lock no timer, and take effect after their commit. */
export interface Triggers {
  readonly log: TriggerLog<Trigger>
  /** By id, the jobs that have joined another, and the unique sends that were cancelled before they fired. */
  readonly ended: Map<string, { readonly at: number; readonly record: JobRecord }>
  /** Stores a trigger, and forecasts its effect. `isAlone`: the transaction has no writes of the application. */
  add(
    name: string,
    call: NewTimer & { readonly next: Timer; readonly isAlone: boolean },
    transaction: OpenTransaction,
  ): Answer
  /** Applies the committed triggers of a timer, whose lock no other transaction holds. */
  mergeInto(name: string): void
  /** Does so for all timers that are not locked. */
  merge(): void
}

/** Creates the triggers of a table. */
export function createTriggers(table: TimerTable, transactions: Transactions, clock: Clock): Triggers {
  const log = new TriggerLog<Trigger>()
  const ended: Triggers['ended'] = new Map()
  const mergeInto = (name: string): void => {
    for (const { id, isJob, ...next } of log.take(name)) {
      const transaction = transactions.begin()
      table.passPayload(name, next, transaction)
      const { messageId: movedTo, isJoined } = table.apply(name, next, transaction)
      if (next.message.id !== movedTo) table.reservedIds.committed.delete(next.message.id)
      transaction.commit()
      if (isJoined && isJob && id === next.message.id && id !== movedTo)
        ended.set(id, {
          at: clock.now(),
          record: { id, contractName: next.message.contractName, state: 'succeeded', movedTo },
        })
    }
  }
  return {
    log,
    ended,
    mergeInto,
    merge() {
      for (const [name] of log.committed()) if (!transactions.isLocked(name)) mergeInto(name)
    },
    add(
      name,
      { next: { idSeed, ...next }, message: given, isAlone, isJob = false, onJoin, onDerive },
      transaction,
    ) {
      if (!transactions.isLocked(name)) mergeInto(name)
      const last = log.latest(name, transaction)
      const waiting = last?.trigger ?? table.waiting(name, next, transaction)
      // Any other job could start before the caller's writes are committed.
      const joins = next.isUnique === true && waiting?.isUnique === true && (isAlone || last?.isOwn === true)
      const { message = given } = joins ? next : table.withDerivedId({ ...next, idSeed }, transaction, ended)
      const id = (joins ? waiting.id : undefined) ?? message.id
      if (joins) onJoin?.(id)
      else if (idSeed !== undefined) onDerive?.(id)
      // A job of another transaction may be in the middle of a cancel.
      if (
        !joins ||
        last?.isOwn !== true ||
        Buffer.compare(last.trigger.message.body, message.body) !== 0 ||
        (next.deadline ?? waiting.deadline) !== undefined ||
        waiting.at > Math.max(next.at, clock.now())
      )
        log.add(name, { ...next, message, id, isJob }, transaction)
      return { found: waiting === undefined ? 'notFound' : 'cancelled', messageId: id }
    },
  }
}
