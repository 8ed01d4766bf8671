/** Runs work once the earlier work of its key has settled; synchronously if there is none. */
type KeyedQueue = <T>(key: unknown, work: () => T | Promise<T>) => T | Promise<T>

/** Creates a queue for each key that has unsettled work. */
export function createKeyedQueue(): KeyedQueue {
  const tails = new Map<unknown, Promise<void>>()
  return (key, work) => {
    const result = tails.get(key)?.then(work) ?? work()
    if (!(result instanceof Promise)) return result
    const leave = (): void => {
      if (tails.get(key) === tail) tails.delete(key)
    }
    const tail = result.then(leave, leave)
    tails.set(key, tail)
    return result
  }
}
