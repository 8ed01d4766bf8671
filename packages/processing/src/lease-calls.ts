/** Lease calls in flight. Each may return a row that this processor still holds. */
export interface LeaseCalls {
  /** How many there are. */
  readonly size: number
  /** Runs and tracks a call. */
  run<T>(call: () => Promise<T>): Promise<T>
  /** Calls back when the calls now in flight have finished, or immediately if there are none. */
  afterwards(then: () => void): void
}

/** Creates an empty tracker. */
export function createLeaseCalls(): LeaseCalls {
  const calls = new Set<Promise<unknown>>()
  return {
    get size() {
      return calls.size
    },
    async run(call) {
      const answer = call()
      calls.add(answer)
      try {
        return await answer
      } finally {
        calls.delete(answer)
      }
    },
    afterwards(then) {
      if (calls.size === 0) then()
      else void Promise.allSettled(calls).then(then)
    },
  }
}
