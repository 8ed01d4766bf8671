import type { Clock, Timer } from '../../ports/runtime/clock.ts'

/** Rate-limits log lines, so that a flood of events cannot flood the log. */
export interface BoundedLines {
  /**
   * Writes the first lines of a kind immediately, and one summary line for the rest when the window ends. `write`
   * receives the number of events that its line represents.
   */
  tell(kind: string, write: (count: number) => void, count?: number): void
  /** Writes the pending summary lines. */
  close(): void
}

/** Limits of {@link createBoundedLines}. */
export interface LineBounds {
  /** Times the rate-limit windows. */
  readonly clock: Clock
  /** Lines of one kind that are written immediately in each window. @defaultValue 10 */
  readonly lines?: number
  /** Length of a window, in milliseconds. @defaultValue 10 000 */
  readonly windowMs?: number
}

/** Limit on tracked kinds, since handlers can supply any number of codes. */
const maxKinds = 100

interface Kind {
  lines: number
  /** The last suppressed line, and the number of suppressed lines. */
  withheld: { readonly write: (count: number) => void; readonly count: number } | undefined
  readonly end: Timer
}

/** Creates a rate limiter for log lines. */
export function createBoundedLines({ clock, lines = 10, windowMs = 10_000 }: LineBounds): BoundedLines {
  const kinds = new Map<string, Kind>()

  const end = (name: string): void => {
    const kind = kinds.get(name)
    kinds.delete(name)
    kind?.end.cancel()
    kind?.withheld?.write(kind.withheld.count)
  }
  const endAll = (): void => {
    for (const name of [...kinds.keys()]) end(name)
  }
  const kindOf = (name: string): Kind => {
    const known = kinds.get(name)
    if (known !== undefined) return known
    if (kinds.size >= maxKinds) endAll()
    const timer = clock.schedule(windowMs, () => {
      end(name)
    })
    const kind: Kind = { lines: 0, withheld: undefined, end: timer }
    kinds.set(name, kind)
    return kind
  }
  return {
    tell(name, write, count = 1) {
      const kind = kindOf(name)
      if (kind.lines < lines) {
        kind.lines += 1
        write(count)
      } else kind.withheld = { write, count: (kind.withheld?.count ?? 0) + count }
    },
    close: endAll,
  }
}
