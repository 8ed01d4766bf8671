import type { MessageStore } from '@litebus/core'
import type { TimerStore } from '@litebus/core/adapter'
import type { MemoryTimers } from './timers.ts'
import { OpenTransaction, type MemoryTransaction } from './transaction.ts'

function inTurn<T>(transaction: MemoryTransaction | undefined, write: () => Promise<T>): Promise<T> {
  return transaction instanceof OpenTransaction ? transaction.write(write) : write()
}

/** Makes the writes of a store wait while a savepoint is open that they do not belong to. */
export function storeInTurn(store: MessageStore<MemoryTransaction>): MessageStore<MemoryTransaction> {
  return {
    ...store,
    append: (messages, options) => inTurn(options?.transaction, () => store.append(messages, options)),
    appendWhenReady: (messages, options) =>
      inTurn(options.transaction, () => store.appendWhenReady(messages, options)),
    completeIn: (lease, transaction, completion) =>
      inTurn(transaction, () => store.completeIn(lease, transaction, completion)),
  }
}

/** Like {@link storeInTurn}, for timers. */
export function timersInTurn(timers: MemoryTimers): TimerStore<MemoryTransaction> {
  return {
    ...timers,
    set: (...values) => inTurn(values[1], () => timers.set(...values)),
    setWhenReady: (...values) => inTurn(values[1], () => timers.setWhenReady(...values)),
    trigger: (...values) => inTurn(values[1], () => timers.trigger(...values)),
    cancel: (...values) => inTurn(values[1], () => timers.cancel(...values)),
  }
}
