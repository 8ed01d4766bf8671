import type { Clock, TopologyMismatchError } from '@litebus/core'

/**
 * Declarations that made the broker close the connection. Repeating them on each reconnect would keep it from opening.
 */
export interface HarmfulDeclarations {
  /** Declarations that are currently skipped, by queue or exchange name. */
  current(): ReadonlyMap<string, TopologyMismatchError>
  /** Records that this declaration made the broker close the connection. */
  ended(name: string, problem: TopologyMismatchError): void
}

/** Closes needed to blame a declaration: a broker that is starting or stopping may give the same reply once. */
const endsToBlame = 2
/** How long a declaration is skipped, in milliseconds; the broker may have been fixed by then. */
const leftOutMs = 5 * 60_000

/** Creates an empty cache. */
export function createHarmfulDeclarations(clock: Pick<Clock, 'monotonic'>): HarmfulDeclarations {
  const known = new Map<
    string,
    { readonly problem: TopologyMismatchError; readonly ends: number; readonly atMs: number }
  >()
  return {
    current() {
      const now = clock.monotonic()
      return new Map(
        [...known]
          .filter(([, { ends, atMs }]) => ends >= endsToBlame && now - atMs < leftOutMs)
          .map(([name, { problem }]) => [name, problem]),
      )
    },
    ended(name, problem) {
      known.set(name, { problem, ends: (known.get(name)?.ends ?? 0) + 1, atMs: clock.monotonic() })
    },
  }
}
