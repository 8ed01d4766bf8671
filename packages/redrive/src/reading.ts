import { isLiteBusError, type Clock } from '@litebus/core'
import type { Subscription, TransportConsumer } from '@litebus/core/adapter'
import type { HeldLetters } from './held-letters.ts'
import { IdleTimer } from './idle-timer.ts'

/** Options of {@link readPlace}. */
interface ReadingOptions {
  readonly consumer: TransportConsumer
  readonly source: string
  readonly maxInFlight: number
  readonly quietMs: number
  readonly clock: Clock
  /** How many messages the broker has reported. With fewer, an idle period is not the end of the queue. */
  readonly expected?: number | undefined
  /** Checks that the broker responds, since an unresponsive broker looks like the end of the queue. */
  readonly probe?: () => Promise<void>
}

/** One subscription to a place; it keeps delivering until it is stopped. */
export interface Reading {
  readonly subscription: Subscription
  readonly maxInFlight: number
  /** Whether the broker had no more to deliver. */
  readonly isComplete: boolean
  /** Whether deliveries were revoked while it was read, as with a lost connection. */
  readonly wasRevoked: boolean
}

/**
 * Reads a place from its beginning, and resolves when there are enough letters or no more come.
 *
 * @throws the subscription's error if it fails while reading, or the probe's error if the broker is unavailable.
 */
export async function readPlace(
  held: HeldLetters,
  { consumer, source, maxInFlight, quietMs, clock, probe, expected = 0 }: ReadingOptions,
  isEnough: (idleTimer: IdleTimer) => boolean,
): Promise<Reading> {
  const idleTimer = new IdleTimer(quietMs, clock)
  let wasRevoked = false
  const onRevoked = (): void => {
    wasRevoked = true
    held.revoked()
  }
  const failures: unknown[] = []
  const onFailure = (error: unknown): void => {
    failures.push(error)
  }
  const request = { source, maxInFlight, holdsMany: true, onRevoked, onFailure }
  const subscription = await consumer.subscribe(request, (delivery) => {
    const isKnown = held.add(delivery)
    idleTimer.recordDelivery()
    // There is a finite number of known dead letters, so their redelivery does not count towards the time limit.
    if (isKnown) idleTimer.begin()
  })
  idleTimer.begin()
  while (failures.length === 0 && !idleTimer.hasExpired() && !isEnough(idleTimer)) {
    await idleTimer.wait()
    // Reconnecting, or between two Service Bus links: this does not count as idle time.
    if (subscription.state === 'recovering') idleTimer.restart()
    if (!idleTimer.hasExpired()) continue
    await probe?.().catch((error: unknown) => {
      if (isLiteBusError(error, 'TRANSPORT_UNAVAILABLE')) onFailure(error)
    })
    if (held.size < expected) idleTimer.restart()
  }
  // Throw, or a failed subscription would look like the end of the queue.
  if (failures.length > 0) {
    await subscription.stop({ budgetMs: 0 })
    throw failures[0]
  }
  return {
    subscription,
    maxInFlight,
    isComplete: idleTimer.hasExpired() && held.size >= expected,
    wasRevoked,
  }
}
