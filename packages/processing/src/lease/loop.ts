import type { Clock } from '@litebus/core'
import { backoffDelayMs, sleep, type WorkSignal, type LeaseBatch } from '@litebus/core/adapter'
import { processWide } from '@litebus/core/internal'
import { isEmpty, type Leaser } from './leaser.ts'
import type { ErrorLog } from '../observe/error-log.ts'
import type { UnhandledPass } from './unhandled-pass.ts'
import type { ProcessorMetrics } from '../observe/metrics.ts'

interface ProcessorLoopOptions {
  readonly leaser: Leaser
  /** Present if the store leases only what the dispatcher handles. */
  readonly unhandled: UnhandledPass | undefined
  /** Whether nothing is held and nothing is being leased. */
  readonly isIdle: () => boolean
  /** Present if other processors poll other stores for the same traffic. */
  readonly pollingShare: PollingShare | undefined
  readonly wakeUp: WakeUp
  readonly errorLog: ErrorLog
  /** Signals when to poll. */
  readonly store: WorkSignal
  readonly group: string
  readonly clock: Clock
  /** Longest wait between polls. */
  readonly pollMs: number
  /** Aborts as soon as a stop is requested. */
  readonly stopping: AbortSignal
  readonly random: () => number
  readonly metrics: ProcessorMetrics
  /** Whether the processor is in the state `draining`. */
  readonly isDraining: () => boolean
  /** Whether nothing may be leased now. */
  readonly isPaused: () => boolean
  readonly drains: Pick<Drains, 'latest'>
  /** Called when a drain found nothing due and nothing held. */
  readonly onDrained: () => void
}

/**
 * The main loop: leases while there is capacity and work, and backs off after errors. It does not await handlers:
 * leaser.ts queues each batch, run/runner.ts dispatches the messages, and settle/conclude.ts stores their outcomes.
 */
export async function runLoop(options: ProcessorLoopOptions): Promise<void> {
  const { leaser, unhandled, isIdle, drains, wakeUp, errorLog, store, clock, pollMs, stopping } = options
  // The cooldown and the wait each last up to `pollMs`.
  const leaseAhead = () => leaser.leaseAhead(2 * pollMs)
  let faults = 0
  let emptyPolls = 0
  while (!stopping.aborted) {
    if (options.isPaused() || !leaser.reserveRoom()) {
      if (options.isPaused()) errorLog.forget('lease')
      await wakeUp.wait(stopping)
      continue
    }
    try {
      // A poll that starts while messages are held cannot see the later messages of their keys.
      const drain = isIdle() ? drains.latest : 0
      const startedAt = clock.monotonic()
      const { batch } = await (unhandled?.interleave(
        leaseAhead,
        leaser.leaseUnhandled,
        options.isDraining(),
      ) ?? leaseAhead())
      const tookMs = clock.monotonic() - startedAt
      errorLog.recovered('lease')
      faults = 0
      emptyPolls = batch.more && batch.envelopes.length === 0 ? emptyPolls + 1 : 0
      const delay = pollDelay({
        batch,
        tookMs,
        emptyPolls,
        holdsMessages: !isIdle(),
        pollMs,
        pollingShare: options.pollingShare,
      })
      if (delay === undefined) continue
      if (drain !== 0 && drain === drains.latest && isEmpty(batch) && isIdle()) {
        options.onDrained()
        continue
      }
      const { cooldownMs, waitMs } = delay
      // A wake-up does not interrupt this sleep; it stays pending for the next wait.
      if (cooldownMs > 0) await sleep(clock, cooldownMs, stopping)
      await wakeUp.during(stopping, (ended) =>
        // New messages cannot end the wait for a limit.
        batch.limitedBy === undefined
          ? store.waitForWork(ended, waitMs, options.group)
          : sleep(clock, waitMs, ended),
      )
    } catch (error) {
      faults += 1
      options.metrics.loopError()
      leaser.failed()
      errorLog.failed('lease', error)
      const delayMs = backoffDelayMs(faults, faultBackoff(pollMs), options.random)
      await wakeUp.during(stopping, (ended) => sleep(clock, delayMs, ended))
    }
  }
}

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

/**
 * Short delays at first, since most faults are a lost connection; then long enough not to overload a restarting
 * database.
 */
function faultBackoff(pollMs: number): { initialDelayMs: number; maxDelayMs: number; jitter: 'equal' } {
  return { initialDelayMs: Math.min(100, pollMs), maxDelayMs: Math.max(5000, pollMs), jitter: 'equal' }
}

/** Wakes the loop. If the loop is not waiting, the wake-up stays pending for its next wait. */
export interface WakeUp {
  /** Ends the current wait, or the next one at once. */
  wake(): void
  /** Resolves on a wake, or when the signal aborts. */
  wait(signal: AbortSignal): Promise<void>
  /** Runs `wait` with a signal that aborts on a wake-up or when `signal` aborts. */
  during<T>(signal: AbortSignal, wait: (signal: AbortSignal) => Promise<T>): Promise<T>
}

/** Shared abort reason: without one, every abort would create an error with a stack trace. */
const woken = new DOMException('the processor loop was woken', 'AbortError')

/** Starts with no wake-up pending. */
export function createWakeUp(): WakeUp {
  let kept = false
  let onWake: (() => void) | undefined
  const during: WakeUp['during'] = async (signal, wait) => {
    const controller = new AbortController()
    // Aborts only once, although many rows may finish before the wait returns.
    const end = (): void => {
      kept = false
      if (!controller.signal.aborted) controller.abort(woken)
    }
    onWake = end
    signal.addEventListener('abort', end, { once: true })
    if (kept || signal.aborted) end()
    try {
      return await wait(controller.signal)
    } finally {
      onWake = undefined
      signal.removeEventListener('abort', end)
    }
  }
  return {
    wake() {
      kept = true
      onWake?.()
    },
    wait: (signal) =>
      during(
        signal,
        (ended) =>
          new Promise<void>((resolve) => {
            if (ended.aborted) resolve()
            else
              ended.addEventListener(
                'abort',
                () => {
                  resolve()
                },
                { once: true },
              )
          }),
      ),
    during,
  }
}

/** Pending drain requests. They all resolve together, with the same result. */
export interface Drains {
  /** Number of the latest pending drain, or 0. Only a poll that began after that request can complete it. */
  readonly latest: number
  /** Requests a drain; resolves with true if no work was left. */
  ask(): Promise<boolean>
  /** Resolves all pending drains. */
  end(nothingLeft: boolean): void
}

/** Starts with no drain pending. */
export function createDrains(): Drains {
  let count = 0
  let waiting: ((nothingLeft: boolean) => void)[] = []
  return {
    get latest() {
      return waiting.length === 0 ? 0 : count
    },
    ask() {
      count += 1
      return new Promise((resolve) => {
        waiting.push(resolve)
      })
    },
    end(nothingLeft) {
      const ended = waiting
      waiting = []
      for (const resolve of ended) resolve(nothingLeft)
    },
  }
}
