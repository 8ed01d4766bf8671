import { assertRoom } from '@litebus/core/internal'
import type { AxisNames } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** How long a row count is cached. */
const freshMs = 1000

/** Refuses writes while too many rows wait. */
export interface PendingLimit {
  /** Whether the next call needs no new count. */
  isFresh(): boolean
  /**
   * Counts on the write's own connection: a caller holding the pool's last one would block waiting for another. Returns
   * a promise only if it has to count.
   *
   * @throws StoreUnavailableError when `count` more rows would pass the limit.
   */
  admit(run: Run, count: number): Promise<void> | undefined
}

/** Creates the limit of an axis. It checks the last row count plus this process's writes since then. */
export function createPendingLimit(
  parts: { readonly axis: AxisNames; readonly monotonic: () => number },
  limit: number,
): PendingLimit {
  let pending = 0
  let countedMs = Number.NEGATIVE_INFINITY
  const isFresh = (): boolean => parts.monotonic() - countedMs <= freshMs
  const take = (count: number): void => {
    assertRoom({ pending, count, limit })
    pending += count
  }
  const countFirst = async (run: Run, count: number): Promise<void> => {
    const [row] = await run(
      `select count(*)::text from (select 1 from ${parts.axis.queue} limit $1::bigint) q`,
      [limit + 1],
    )
    pending = Number(row?.[0] ?? 0)
    countedMs = parts.monotonic()
    take(count)
  }
  return {
    isFresh,
    admit(run, count) {
      if (!isFresh()) return countFirst(run, count)
      take(count)
      return undefined
    },
  }
}
