/* Tells the derivation of ids which writes were rolled back, so that it can use their numbers and send keys again. */
import { processWide } from '../process/process-wide.ts'

type Undo = () => void

/** Arranges for `undo` to be called if the write that the calling code makes now is rolled back. */
type OnRollback = (undo: Undo) => void

/** Who sees rollbacks: a bus those of its own transactions, and a storage those of the application's library. */
type Observer = 'bus' | 'storage'

interface Observed {
  readonly observers: Partial<Record<Observer, OnRollback>>
  /** The writes of the latest attempt. A storage first sees a transaction after the id of its first write was derived. */
  latest?: { readonly attempt: object; readonly undos: Undo[] }
}

const transactions = processWide('observedTransactions', () => new WeakMap<object, Observed>())

function observedOf(transaction: object): Observed {
  const observed = transactions.get(transaction) ?? { observers: {} }
  transactions.set(transaction, observed)
  return observed
}

/** Registers how to learn that writes in a transaction were rolled back. Without that, they keep their numbers. */
export function announceRollbacks(transaction: object, observer: Observer, observe: OnRollback): void {
  const { observers, latest } = observedOf(transaction)
  const isNew = observers[observer] === undefined
  observers[observer] = observe
  if (isNew) for (const undo of latest?.undos ?? []) observe(undo)
}

/** Calls `undo` once, if an observer sees a rollback of the write that `attempt` now makes in `transaction`. */
export function onRollback(transaction: unknown, attempt: object, undo: Undo): void {
  if (Object(transaction) !== transaction) return
  let isUndone = false
  const once = (): void => {
    if (!isUndone) undo()
    isUndone = true
  }
  const observed = observedOf(transaction as object)
  if (observed.latest?.attempt !== attempt) observed.latest = { attempt, undos: [] }
  observed.latest.undos.push(once)
  for (const observe of Object.values(observed.observers)) observe(once)
}
