/** Owns what a case opens; everything is disposed in reverse order when the case ends, also when it fails. */
export interface Scope {
  /** Returns `resource`, and disposes it when the case ends. */
  use<T extends AsyncDisposable>(resource: T): T
  /** Runs `dispose` when the case ends. */
  defer(dispose: () => Promise<void> | void): void
}

/** Runs `work` in a new scope. An error from `work` takes precedence over an error from disposal. */
export async function withScope(work: (scope: Scope) => Promise<void>): Promise<void> {
  const disposers: (() => Promise<void> | void)[] = []
  const faults: unknown[] = []
  try {
    await work({
      use: (resource) => {
        disposers.push(async () => {
          await resource[Symbol.asyncDispose]()
        })
        return resource
      },
      defer: (dispose) => {
        disposers.push(dispose)
      },
    })
  } catch (error) {
    faults.push(error)
  }
  for (const dispose of disposers.reverse()) {
    try {
      await dispose()
    } catch (error) {
      faults.push(error)
    }
  }
  if (faults.length === 1) throw faults[0]
  if (faults.length > 1)
    throw new AggregateError(faults, 'the case failed, and so did disposing of what it opened')
}
