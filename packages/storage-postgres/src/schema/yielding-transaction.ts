import { StoreUnavailableError, systemClock, type Logger } from '@litebus/core'
import { sleep, createLogThrottle } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Run } from '../sql/statement.ts'
import { readHolders, tryToLock, type LockHolder } from './table-locks.ts'

/** How a migration waits for tables that are in use. */
export interface LockWaiting {
  readonly logger: Logger
  /** Milliseconds after which it gives up. */
  readonly limitMs: number
  /** Makes it give up early. */
  readonly signal?: AbortSignal
}

const doing = 'migrate the schema'
const shortestWaitMs = 50
/** Below the default timeouts of the running instances, whose statements queue behind a lock request. */
const longestWaitMs = 5000
/** A pause lasts this many times as long as the failed attempt, so traffic waits for less than a tenth of the time. */
const pauseFactor = 12

/** Rolls back an attempt that did not get a table, and tracks the transactions that held it. */
class Blocked extends StoreUnavailableError {
  readonly table: string
  readonly since = systemClock.monotonic()
  /** Those that have not ended yet. */
  holders: readonly LockHolder[]
  /** How long the last of them was seen to outlast the attempt. */
  heldMs = 0

  constructor(table: string, holders: readonly LockHolder[]) {
    super(`Could not ${doing}: ${table} is locked`)
    this.table = table
    this.holders = holders
  }

  async refresh(run: Run): Promise<void> {
    const ids = new Set(this.holders.map(({ id }) => id))
    this.holders = (await readHolders(run, this.table)).filter(({ id }) => ids.has(id))
    if (this.holders.length > 0) this.heldMs = systemClock.monotonic() - this.since
  }
}

/**
 * Runs a migration's transaction, and repeats it until `lock` gets all its tables. A lock request blocks all later reads
 * and writes, so an attempt is brief, and the next one starts only when the transactions in its way have ended. All times
 * are real, whatever clock the application has injected.
 *
 * @throws StoreUnavailableError naming those transactions, when it gives up.
 */
export async function yieldingTransaction<T>(
  database: Database,
  { logger, limitMs, signal }: LockWaiting,
  work: (run: Run, lock: (tables: readonly string[]) => Promise<void>) => Promise<T>,
): Promise<T> {
  const read: Run = (text, values) => database.read(doing, text, values)
  const startedAt = systemClock.monotonic()
  const throttle = createLogThrottle(systemClock, 60_000)
  let contended: readonly string[] = []
  let waitMs = shortestWaitMs
  let blockedBy = 'short transactions'

  const poll = async (run: Run, blocked: Blocked): Promise<void> => {
    await sleep(systemClock, Math.min(1000, 50 + blocked.heldMs / 10), signal)
    if (signal?.aborted === true)
      throw new StoreUnavailableError(`${blocked.message} until the storage was closed`)
    await blocked.refresh(run)
    const { table, holders, heldMs } = blocked
    const waitedMs = systemClock.monotonic() - startedAt
    if (holders.length > 0)
      blockedBy = holders
        .slice(0, 5)
        .map(({ description }) => description)
        .join('; ')
    if ((heldMs >= 1000 || waitedMs >= 10_000) && throttle(doing) > 0)
      logger.warn('the migration waits for transactions that use its tables', { table, blockedBy })
    if (waitedMs >= limitMs)
      throw new StoreUnavailableError(
        `${blocked.message} by ${blockedBy}: migrate again when the lock is released`,
      )
  }

  const lock = async (run: Run, tables: readonly string[]): Promise<void> => {
    const attemptAt = systemClock.monotonic()
    const table = await tryToLock(run, [...new Set([...contended, ...tables])], waitMs)
    if (table === undefined) return
    const pauseMs = pauseFactor * (systemClock.monotonic() - attemptAt)
    const blocked = new Blocked(table, await readHolders(run, table))
    // The transaction still holds the migration's advisory lock, so other instances that migrate keep this pause too.
    do await poll(run, blocked)
    while (systemClock.monotonic() - blocked.since < pauseMs)
    throw blocked
  }

  for (;;) {
    try {
      return await database.transaction(doing, (run) => work(run, (tables) => lock(run, tables)))
    } catch (error) {
      if (!(error instanceof Blocked)) throw error
      while (error.holders.length > 0) await poll(read, error)
      // With the busy table first, the order approaches the one in which the running instances take their locks.
      contended = [...new Set([error.table, ...contended])]
      // Overlapping transactions never leave a table free, so the next attempt must outlast one of them, if it can.
      if (error.heldMs < longestWaitMs)
        waitMs = Math.min(longestWaitMs, Math.max(shortestWaitMs + 2 * error.heldMs, waitMs / 2))
    }
  }
}
