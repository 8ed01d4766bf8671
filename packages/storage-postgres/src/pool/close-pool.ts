import { StoreUnavailableError } from '@litebus/core'
import { withTimeout, withTimeoutOr } from '@litebus/core/adapter'
import type { ResolvedOptions } from '../options.ts'
import type { openPools } from './driver.ts'
import { hasConnected } from './check-out.ts'
import { PoolGate } from './pool-gate.ts'

/**
 * How long `close` waits for the storage to withdraw its requests for notifications, and to stop listening.
 * Giving up is harmless: the requests (rows in the table `sleeper`) expire by themselves, and listening ends
 * with the process.
 */
const longestTidyingMs = 1000

/** Waits briefly for the parts of a storage that are `closing`, and then ends the pool if the storage has created it. */
export async function closePool(
  {
    pool,
    ownPool,
    clock,
    statementTimeoutMs,
  }: ReturnType<typeof openPools> & Pick<ResolvedOptions, 'clock' | 'statementTimeoutMs'>,
  closing: readonly (Promise<unknown> | undefined)[],
): Promise<void> {
  const tidying = Promise.all([
    ...closing,
    // Statements that are queued in the pool's gate have to reach the pool before the pool ends.
    PoolGate.of(pool).inTurn(() => Promise.resolve()),
  ])
  const isTidy = await withTimeoutOr(
    tidying.then(() => true),
    { clock, limitMs: longestTidyingMs },
    false,
  )
  if (ownPool === undefined) return
  // If the database does not respond, connections stay checked out and cannot be interrupted. So the end of
  // the pool is awaited only briefly, and a timeout is no error.
  if (!isTidy || !hasConnected(pool)) {
    await withTimeoutOr(ownPool.end(), { clock, limitMs: longestTidyingMs }, undefined)
    return
  }
  await withTimeout(ownPool.end(), {
    clock,
    limitMs: statementTimeoutMs,
    onLate: () =>
      new StoreUnavailableError(
        `The pool did not end within ${String(statementTimeoutMs)} ms, because it still has connections in use: stop what uses the storage first`,
      ),
  })
}
