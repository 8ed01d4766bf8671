/* Stores timers whose message may still be being encoded, as it is with an asynchronous schema or key. */
import type { NewTimer, TimerStore } from '@litebus/core/adapter'

/** Sets a timer. */
export async function setTimer<TTransaction>(
  store: TimerStore<TTransaction>,
  timer: NewTimer | Promise<NewTimer>,
  transaction: TTransaction | undefined,
): ReturnType<TimerStore['set']> {
  if (!(timer instanceof Promise)) return store.set(timer, transaction)
  // Prevents an unhandled rejection: if the store refuses the transaction, it never awaits the promise `timer`.
  timer.catch(() => undefined)
  return transaction === undefined ? store.set(await timer) : store.setWhenReady(timer, transaction)
}

/** Stores the triggers of unique and debounced timers. */
export async function triggerTimers<TTransaction>(
  store: TimerStore<TTransaction>,
  timers: readonly (NewTimer | Promise<NewTimer>)[],
  transaction: TTransaction | undefined,
): ReturnType<TimerStore['trigger']> {
  if (timers.every((timer): timer is NewTimer => !(timer instanceof Promise)))
    return store.trigger(timers, transaction)
  const ready = Promise.all(timers.map((timer) => Promise.resolve(timer)))
  ready.catch(() => undefined)
  return store.trigger(ready, transaction)
}
