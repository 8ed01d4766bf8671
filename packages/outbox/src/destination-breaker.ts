import { backoffDelayMs, withTimeoutOr } from '@litebus/core/adapter'
import type { ResolvedBreakerOptions } from './breaker-options.ts'
import { createCircuit, type CircuitOptions } from './circuit.ts'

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
  failed(generation: number): number
}

/** Options of {@link createDestinationBreaker}. */
export interface DestinationBreakerOptions extends ResolvedBreakerOptions, CircuitOptions {
  /** Resolves when the destination can be used. */
  readonly probe: () => Promise<void>
  /** Called when the breaker opens or closes. */
  readonly onChange: (open: boolean) => void
}

/** How long messages wait for a probe. After that they are released, since other destinations need their slots. */
const probeWaitMs = 1000

/** Starts closed. */
export function createDestinationBreaker(options: DestinationBreakerOptions): DestinationBreaker {
  const { clock, random, waits } = options
  const circuit = createCircuit(options)
  let generation = 1
  let failures = 0
  let asking: Promise<boolean> | undefined
  /** Whether the probe that is under way was answered in time. */
  let probing: Promise<boolean> | undefined

  const record = (succeeded: boolean): void => {
    const wasOpen = circuit.open
    failures = succeeded ? 0 : failures + 1
    if (succeeded) circuit.close()
    else if (failures >= options.failureThreshold) circuit.trip()
    if (circuit.open === wasOpen) return
    generation += 1
    options.onChange(circuit.open)
  }
  /** Concurrent callers share one probe. Its result counts only if the circuit was open when it began. */
  const ask = (): Promise<boolean> => {
    const counts = circuit.open
    const ended = (reachable: boolean) => (): boolean => {
      asking = probing = undefined
      if (counts) record(reachable)
      return reachable
    }
    return (asking ??= Promise.resolve().then(options.probe).then(ended(true), ended(false)))
  }
  const openForMs = (): number => (circuit.open ? Math.max(1, circuit.dueInMs()) : 0)
  const waitMs = async (): Promise<number> => {
    if (!circuit.open || circuit.dueInMs() > 0) return openForMs()
    probing ??= withTimeoutOr(
      ask().then(() => true),
      { clock, limitMs: probeWaitMs },
      false,
    )
    return (await probing) ? openForMs() : probeWaitMs
  }

  return {
    get admitting() {
      return circuit.open ? undefined : generation
    },
    get open() {
      return circuit.open
    },
    get failureCount() {
      return failures
    },
    waitMs,
    reachable: async () => (circuit.open ? (await waitMs()) === 0 : ask()),
    succeeded(admitted) {
      if (admitted === generation) failures = 0
    },
    failed(admitted) {
      if (admitted === generation) record(false)
      return circuit.open ? openForMs() : Math.ceil(backoffDelayMs(Math.max(1, failures), waits, random))
    },
  }
}
