import type { Clock, Logger, MessageStore } from '@litebus/core'
import { type RegisteredHandler, hasCondition } from '@litebus/processing/internal'

type Handler = Pick<RegisteredHandler<never>, 'contract'> & { readonly batch?: unknown }

/** Decides when the messages of a handler with `maxPerCommit` have to commit alone. */
export interface SharedCommitPauses {
  isPaused(handler: Handler): boolean
  /** Records the error of a transaction with several messages. */
  failed(handler: Handler, error: unknown): void
}

const firstPauseMs = 10_000
const longestPauseMs = 600_000

/**
 * A handler that sees one message cannot order its locks across messages, so its deadlocks and lock timeouts recur.
 * The pause doubles while they do. A batch handler can order its locks, and is not paused.
 */
export function createSharedCommitPauses(
  clock: Pick<Clock, 'monotonic'>,
  logger: Logger,
  store: Pick<MessageStore, 'explainError'>,
): SharedCommitPauses {
  const pauses = new Map<Handler, { readonly pauseMs: number; readonly endsAt: number }>()
  const isPaused = (handler: Handler): boolean => {
    const pause = pauses.get(handler)
    return pause !== undefined && clock.monotonic() < pause.endsAt
  }
  return {
    isPaused,
    failed(handler, error) {
      if (handler.batch !== undefined || isPaused(handler)) return
      if (!hasCondition(store, error, 'deadlock', 'lockTimeout')) return
      const now = clock.monotonic()
      const last = pauses.get(handler)
      const recurs = last !== undefined && now < last.endsAt + last.pauseMs
      const pauseMs = recurs ? Math.min(2 * last.pauseMs, longestPauseMs) : firstPauseMs
      pauses.set(handler, { pauseMs, endsAt: now + pauseMs })
      logger.warn(
        'shared commits paused after a deadlock or lock timeout: remove maxPerCommit if other messages or requests update the same rows',
        { contractName: handler.contract.name, pauseMs },
      )
    },
  }
}
