/* When a processor polls next. Its store decides only whether to end the wait early. */
import type { Clock } from '@litebus/core'
import type { LeaseBatch } from '@litebus/core/adapter'
import { processWide } from '@litebus/core/internal'

/** A poll, and the state of its processor afterwards. */
interface Poll {
  readonly batch: LeaseBatch
  readonly tookMs: number
  /** Consecutive polls that returned no message although the store reported `more`. */
  readonly emptyPolls: number
  readonly holdsMessages: boolean
  readonly pollMs: number
  readonly pollingShare?: PollingShare | undefined
}

/** A store that keeps reporting `more` without a message must not cause a busy loop. */
const maxImmediatePolls = 20
const emptyPollDelayMs = 10
/** After an empty poll while messages are held, this multiple of its duration. Otherwise each message of a busy key would cost a poll. */
const emptyPollCooldown = 3

/** A cooldown that nothing interrupts, and then the longest wait for work. Undefined means to poll at once. */
export function pollDelay(poll: Poll): { readonly cooldownMs: number; readonly waitMs: number } | undefined {
  const { batch, emptyPolls, pollMs } = poll
  if (batch.more)
    return emptyPolls < maxImmediatePolls
      ? undefined
      : { cooldownMs: 0, waitMs: Math.min(pollMs, emptyPollDelayMs) }
  const cooldownMs = Math.min(pollMs, cooldownAfter(poll))
  return { cooldownMs, waitMs: Math.min(pollMs, Math.max(0, (batch.nextDueInMs ?? Infinity) - cooldownMs)) }
}

function cooldownAfter({ batch, tookMs, holdsMessages, pollingShare }: Poll): number {
  if (batch.limitedBy !== undefined) return 0
  if (batch.envelopes.length === 0) return holdsMessages ? emptyPollCooldown * tookMs : 0
  const isCaughtUp =
    batch.keysAreCaughtUp === true && batch.hasLimitedTenants !== true && batch.withheld !== true
  return isCaughtUp ? (pollingShare?.(tookMs) ?? 0) : 0
}

/** Called after a small batch, one that left no backlog, with the duration of its lease call. Returns the cooldown. */
export type PollingShare = (tookMs: number) => number

/** A message that arrives during a cooldown waits for its end. */
const longestCooldownMs = 50
/** How long a processor counts as busy after a small batch. */
const busyMs = 100

/** The busy processors of each key, with the time of their last small batch. */
const pools = processWide('sharedPolling', () => new WeakMap<object, Map<object, number>>())

/**
 * Joins the processors that pass the same key. Traffic that is spread over several stores would cost a lease call per
 * message. Each processor therefore cools down for one call per other busy processor, so that together they lease about as often
 * as a single one. None waits for another, whose store may hang.
 */
export function createPollingShare(key: object, clock: Clock): PollingShare {
  const busy = pools.get(key) ?? new Map<object, number>()
  pools.set(key, busy)
  const own = {}
  return (tookMs) => {
    const now = clock.monotonic()
    busy.set(own, now)
    for (const [member, at] of busy) if (now - at > busyMs) busy.delete(member)
    return Math.min(longestCooldownMs, tookMs * (busy.size - 1))
  }
}
