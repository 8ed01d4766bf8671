import type { Clock, Logger, StoredMessage } from '@litebus/core'
import { deploymentDelayMs, errorFields, type ProcessorReport } from '@litebus/core/adapter'
import { createLogThrottle, missingKeyOf, overdueMs } from '@litebus/core/internal'

/** The messages of one key are tried this far apart, so that a large backlog does not keep the store busy. */
const spacingMs = 2
const longestDelayMs = 10 * 60_000
const maxKeys = 100

/** Paces and reports the messages that wait for an encryption key. */
export interface MissingKeys {
  /** Records a message, and returns the delay for its release. */
  readonly defer: (message: StoredMessage, keyError: unknown) => number
  /** The keys whose messages are waiting. */
  report(): Pick<ProcessorReport, 'missingKeys'>
}

/** Creates the record of one processor. */
export function createMissingKeys({
  clock,
  logger,
}: {
  readonly clock: Clock
  readonly logger: Logger
}): MissingKeys {
  const throttle = createLogThrottle(clock, 60_000)
  const waiting = new Map<
    string,
    { readonly messageId: string; readonly turnAt: number; readonly until: number }
  >()
  /** The turn of the keys for which there is no room. */
  let sharedTurnAt = 0
  const prune = (): void => {
    for (const [keyId, { until }] of waiting) if (until < clock.monotonic()) waiting.delete(keyId)
  }
  return {
    defer({ id: messageId, contractName, createdAt }, keyError) {
      const keyId = missingKeyOf(keyError) ?? ''
      const now = clock.monotonic()
      if (!waiting.has(keyId)) prune()
      const hasRoom = waiting.has(keyId) || waiting.size < maxKeys
      const lastTurnAt = hasRoom ? (waiting.get(keyId)?.turnAt ?? now) : sharedTurnAt
      const turnAt = Math.min(Math.max(now, lastTurnAt) + spacingMs, now + longestDelayMs)
      // In whole seconds, since each distinct delay takes a statement.
      const delayMs =
        Math.round(Math.max(turnAt - now, deploymentDelayMs(createdAt, clock.now())) / 1000) * 1000
      if (hasRoom) waiting.set(keyId, { messageId, turnAt, until: now + delayMs + overdueMs })
      else sharedTurnAt = turnAt
      const count = throttle('')
      if (count > 0)
        logger.warn('messages wait for an encryption key', {
          messageId,
          contractName,
          count,
          ...errorFields(keyError),
        })
      return delayMs
    },
    report() {
      prune()
      return waiting.size === 0
        ? {}
        : { missingKeys: [...waiting].map(([keyId, { messageId }]) => ({ keyId, messageId })) }
    },
  }
}
