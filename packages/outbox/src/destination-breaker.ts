import type { Clock } from '@litebus/core'
import { backoffDelayMs, withinOr } from '@litebus/core/adapter'
import {
  circuitBreaker,
  CircuitState,
  ConsecutiveBreaker,
  handleAll,
  type IBackoff,
  type IHalfOpenAfterBackoffContext,
} from 'cockatiel'
import type { ResolvedBreakerOptions } from './breaker-options.ts'

/**
 * A circuit breaker for one destination: holds messages back while the broker fails, and detects recovery with a single
 * probe.
 *
 * Outcomes can arrive late, even after the breaker has opened and closed again. So each outcome carries the generation
 * in which its publish was admitted. The generation increases whenever the breaker opens or closes, and outcomes of
 * older generations are ignored.
 */
export interface DestinationBreaker {
  /** The current generation while messages are admitted; undefined while the breaker is open. */
  readonly admitting: number | undefined
  /** True while open or half-open. */
  readonly open: boolean
  /** Failures in a row. */
  readonly failureCount: number
  /** Milliseconds until messages may be sent; 0 if they may now. Runs a probe when one is due. */
  waitMs(): Promise<number>
  /** Whether the destination is reachable. Probes immediately while closed, and follows the probe schedule while open. */
  reachable(): Promise<boolean>
  /** Records a confirmed publish, which resets the failure count. */
  succeeded(generation: number): void
  /** Records a broker failure; returns the delay in milliseconds before the message is retried. */
  failed(generation: number): Promise<number>
}

/** Options of {@link createDestinationBreaker}. */
export interface DestinationBreakerOptions extends ResolvedBreakerOptions {
  /** Resolves when the destination can be used. */
  readonly probe: () => Promise<void>
  /** Called when the breaker opens or closes. */
  readonly onChange: (open: boolean) => void
  /** Time source. */
  readonly clock: Clock
  /** Random number source, uniform in [0, 1). */
  readonly random: () => number
}

type Backoff = IBackoff<IHalfOpenAfterBackoffContext>

/** How long messages wait for a probe. After that they are released, since other destinations need their slots. */
const probePatienceMs = 1000

/** Starts closed. */
export function createDestinationBreaker(options: DestinationBreakerOptions): DestinationBreaker {
  const { clock, random, waits } = options
  const counter = new ConsecutiveBreaker(options.failureThreshold)
  let generation = 1
  let isOpen = false
  let probeAt = 0
  let asking: Promise<boolean> | undefined
  /** Whether the probe that is under way was answered in time. */
  let probing: Promise<boolean> | undefined

  // Cockatiel times its open state by the wall clock, which can jump. So it is given a duration that has always
  // elapsed, and `probeAt` enforces the wait by the monotonic clock.
  const backoff: Backoff = {
    duration: Number.NEGATIVE_INFINITY,
    next({ attempt }) {
      probeAt = clock.monotonic() + backoffDelayMs(attempt, waits, random)
      return backoff
    },
  }
  const policy = circuitBreaker(handleAll, { breaker: counter, halfOpenAfter: backoff })
  policy.onStateChange((state) => {
    if (state === CircuitState.HalfOpen) return
    if (isOpen === (state === CircuitState.Open)) return
    isOpen = !isOpen
    generation += 1
    options.onChange(isOpen)
  })

  /** Returns true if the work did not throw; cockatiel counts the failures. */
  const execute = (work: () => Promise<void>): Promise<boolean> =>
    policy.execute(work).then(
      () => true,
      () => false,
    )
  /** Concurrent callers share one probe. */
  const ask = (question: () => Promise<boolean>): Promise<boolean> =>
    (asking ??= question().finally(() => {
      asking = undefined
    }))
  /** A function, so that TypeScript does not narrow a value that changes across awaits. */
  const isBroken = (): boolean => isOpen
  const leftMs = (): number => Math.max(0, Math.ceil(probeAt - clock.monotonic()))
  const waitMs = async (): Promise<number> => {
    if (!isOpen) return 0
    if (leftMs() > 0) return leftMs()
    if (!(await (probing ??= probe()))) return probePatienceMs
    return isBroken() ? Math.max(1, leftMs()) : 0
  }
  const probe = (): Promise<boolean> => {
    const answered = ask(() => execute(options.probe)).then(() => {
      probing = undefined
      return true
    })
    return withinOr(answered, { clock, limitMs: probePatienceMs, otherwise: false })
  }

  return {
    get admitting() {
      return isOpen ? undefined : generation
    },
    get open() {
      return isOpen
    },
    get failureCount() {
      return counter.state
    },
    waitMs,
    async reachable() {
      if (isOpen) return (await waitMs()) === 0
      return ask(() =>
        options.probe().then(
          () => true,
          () => false,
        ),
      )
    },
    succeeded(admitted) {
      // There is rarely a failure count to reset, so avoid calling cockatiel for every message.
      if (admitted === generation && counter.state > 0) void execute(() => Promise.resolve())
    },
    async failed(admitted) {
      if (admitted === generation) await execute(() => Promise.reject(new Error('the broker failed')))
      if (isBroken()) return Math.max(1, leftMs())
      return Math.ceil(backoffDelayMs(Math.max(1, counter.state), waits, random))
    },
  }
}
