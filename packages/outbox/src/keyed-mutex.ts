/** Runs work sequentially per name, and different names concurrently. */
export type KeyedMutex = <T>(name: string, work: () => Promise<T>) => Promise<T>

/** Starts with no work queued. */
export function createKeyedMutex(): KeyedMutex {
  const last = new Map<string, Promise<unknown>>()
  return (name, work) => {
    const before = last.get(name) ?? Promise.resolve()
    const turn = before.then(work, work)
    last.set(name, turn)
    const leave = (): void => {
      if (last.get(name) === turn) last.delete(name)
    }
    turn.then(leave, leave)
    return turn
  }
}
