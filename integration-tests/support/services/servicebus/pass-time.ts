import { setTimeout as delay } from 'node:timers/promises'
import type { ManualClock } from '@litebus/conformance'
import { until } from '../eventually.ts'
import type { ServiceBusServer } from './start-service-bus.ts'

/** A source whose server and consumer share a manual clock. */
interface LockedSource {
  readonly clock: ManualClock
  readonly server: ServiceBusServer
  readonly source: string
  readonly lockDurationMs: number
}

/**
 * Advances the clock in eighths of a lock. It stops while a lock is in its last quarter, so that a renewal that was
 * requested by then always arrives in time. Fails if none was requested.
 */
export async function passTimeWithRenewals(
  { clock, server, source, lockDurationMs }: LockedSource,
  ms: number,
): Promise<void> {
  const end = clock.now() + ms
  while (clock.now() < end) {
    await clock.advance(Math.min(lockDurationMs / 8, end - clock.now()))
    await until(() => server.nextLockExpiry(source) - clock.now() > lockDurationMs / 4, {
      expectation: `the locks of ${source} to be renewed`,
    })
  }
}

/** Keeps a manual clock running until something has closed: a stop with unsettled deliveries waits for its deadline. */
export async function passTimeUntilClosed(clock: ManualClock, closing: Promise<unknown>): Promise<void> {
  const closed = closing.then(() => true)
  while (!(await Promise.race([closed, delay(20, false)]))) await clock.advance(100)
}
