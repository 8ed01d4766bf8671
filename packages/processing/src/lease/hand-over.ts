/*
 * Moves work into the async context of the polling loop.
 *
 * A claim begins in the call stack of a sender, such as an HTTP request. `inFreshContext` empties each
 * `AsyncLocalStorage`, but libraries such as `cls-hooked` keep their own context with async hooks, and pass it on to
 * each promise and timer that is created under it. A handler that was started from the claim would thus see the user
 * of that request, and so would each queued handler that starts when the first one ends.
 *
 * The callback of a promise runs in the context in which `then` was called, whoever resolves the promise. So the loop
 * registers a callback in advance, and the claim only triggers it.
 */

/** Runs `work` in a microtask that has the context in which this function was created. Returns its result. */
export type HandOver = <T>(work: () => T) => Promise<T>

/** To be called by the polling loop. The result stays usable after that loop has ended, and keeps no process alive. */
export function createHandOver(): HandOver {
  const waiting: (() => void)[] = []
  let trigger: () => void
  const listen = (): void => {
    void new Promise<void>((resolve) => (trigger = resolve)).then(() => {
      listen()
      for (const run of waiting.splice(0)) run()
    })
  }
  listen()
  return <T>(work: () => T) =>
    new Promise<T>((resolve) => {
      waiting.push(() => {
        resolve(Promise.try(work))
      })
      trigger()
    })
}
