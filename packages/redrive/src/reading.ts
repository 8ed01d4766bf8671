import { isLiteBusError, type Clock } from '@litebus/core'
import type { Subscription, TransportConsumer } from '@litebus/core/adapter'
import type { HeldLetters } from './held-letters.ts'
import { Patience } from './patience.ts'

/** What a place is read with. */
interface ReadingOptions {
  readonly consumer: TransportConsumer
  readonly source: string
  readonly maxInFlight: number
  readonly quietMs: number
  readonly clock: Clock
  /** Asks the broker for an answer, since its silence looks like the end of the place. */
  readonly probe?: () => Promise<void>
}

/** One subscription to a place, which goes on bringing letters until it is stopped. */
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
 * @throws the error with which the subscription fails meanwhile, or with which the broker is found unavailable.
 */
export async function readPlace(
  held: HeldLetters,
  { consumer, source, maxInFlight, quietMs, clock, probe }: ReadingOptions,
  isEnough: (patience: Patience) => boolean,
): Promise<Reading> {
  const patience = new Patience(quietMs, clock)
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
    patience.came()
    // Known letters have an end, so their time is not counted.
    if (isKnown) patience.begin()
  })
  patience.begin()
  while (failures.length === 0 && !patience.isOver() && !isEnough(patience)) {
    await patience.wait()
    // Between two connections, or two links of Service Bus.
    if (subscription.state === 'recovering') patience.excuse()
    if (!patience.isOver()) continue
    await probe?.().catch((error: unknown) => {
      if (isLiteBusError(error, 'TRANSPORT_UNAVAILABLE')) onFailure(error)
    })
  }
  // Its silence would be taken for the end of the place.
  if (failures.length > 0) {
    await subscription.stop({ budgetMs: 0 })
    throw failures[0]
  }
  return { subscription, maxInFlight, isComplete: patience.isOver(), wasRevoked }
}
