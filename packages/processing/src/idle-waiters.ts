/** Lets callers wait for a condition. The conditions are checked again whenever the method `release` is called. */
interface IdleWaiters {
  /** Resolves immediately if the condition holds, otherwise at the first `release` at which it does. */
  wait(condition: () => boolean): Promise<void>
  /** Resolves the waiters whose condition holds. */
  release(): void
}

export function createIdleWaiters(): IdleWaiters {
  let waiters: { readonly condition: () => boolean; readonly resolve: () => void }[] = []
  return {
    wait(condition) {
      if (condition()) return Promise.resolve()
      return new Promise((resolve) => {
        waiters.push({ condition, resolve })
      })
    },
    release() {
      const left = waiters.filter(({ condition }) => !condition())
      const served = waiters.filter((waiter) => !left.includes(waiter))
      waiters = left
      for (const { resolve } of served) resolve()
    },
  }
}
