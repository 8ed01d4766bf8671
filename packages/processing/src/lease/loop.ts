import type { Clock } from '@litebus/core'
import { backoffDelayMs, sleep, type WorkSignal } from '@litebus/core/adapter'
import { isEmpty, type LeasedPass } from './leaser.ts'
import type { ErrorLog } from '../observe/error-log.ts'
import { pollDelay, type PollingShare } from '../poll-delay.ts'

/** Options of {@link runLoop}. */
export interface ProcessorLoopOptions {
  /** Leases one batch and starts it. */
  readonly lease: () => Promise<LeasedPass>
  /** Whether another batch may be held now. */
  readonly hasRoom: () => boolean
  /** Whether nothing is held and nothing is being leased. */
  readonly isIdle: () => boolean
  /** Present if other processors poll other stores for the same traffic. */
  readonly pollingShare: PollingShare | undefined
  /** Interrupts the loop's waits. */
  readonly wakeUp: WakeUp
  /** Logs store failures. */
  readonly errorLog: ErrorLog
  /** Signals when to poll. */
  readonly store: WorkSignal
  /** The handler group. */
  readonly group: string
  /** Time source. */
  readonly clock: Clock
  /** Longest wait between polls. */
  readonly pollMs: number
  /** Aborts as soon as a stop is requested. */
  readonly stopping: AbortSignal
  /** Random number source, uniform in [0, 1). */
  readonly random: () => number
  /** Called for each fault. */
  readonly onError: () => void
  /** Whether nothing may be leased now. */
  readonly isPaused: () => boolean
  /** Pending drain requests. */
  readonly drains: Pick<Drains, 'latest'>
  /** Called when a drain found nothing due and nothing held. */
  readonly onDrained: () => void
}

/**
 * The main loop: leases while there is capacity and work, and backs off after errors. It does not await handlers:
 * `lease` (processor.ts) queues each batch, runner.ts dispatches the messages, and settler.ts stores their outcomes.
 */
export async function runLoop(options: ProcessorLoopOptions): Promise<void> {
  const { lease, hasRoom, isIdle, drains, wakeUp, errorLog, store, clock, pollMs, stopping } = options
  let faults = 0
  let emptyPolls = 0
  while (!stopping.aborted) {
    if (options.isPaused() || !hasRoom()) {
      if (options.isPaused()) errorLog.forget('lease')
      await wakeUp.wait(stopping)
      continue
    }
    try {
      // A poll that starts while messages are held cannot see the later messages of their keys.
      const drain = isIdle() ? drains.latest : 0
      const startedAt = clock.monotonic()
      const { batch } = await lease()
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
      options.onError()
      errorLog.failed('lease', error)
      const delayMs = backoffDelayMs(faults, faultBackoff(pollMs), options.random)
      await wakeUp.during(stopping, (ended) => sleep(clock, delayMs, ended))
    }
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

/** Waits for conditions that are rechecked on each `release`. */
export interface IdleWaiters {
  /** Resolves immediately if the condition holds, otherwise at the first `release` at which it does. */
  wait(condition: () => boolean): Promise<void>
  /** Resolves the waiters whose condition holds. */
  release(): void
}

/** Starts with no waiters. */
export function createIdleWaiters(): IdleWaiters {
  let waiters: { readonly condition: () => boolean; readonly resolve: () => void }[] = []
  return {
    wait(condition) {
      if (condition()) return Promise.resolve()
      return new Promise((resolve) => {
        waiters.push({ condition, resolve })
      })
    },
    release() {
      const left = waiters.filter(({ condition }) => !condition())
      const served = waiters.filter((waiter) => !left.includes(waiter))
      waiters = left
      for (const { resolve } of served) resolve()
    },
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
