import { TopologyMismatchError, type Transport } from '@litebus/core'

/** A source, and whether its messages may be lost to a limit of deliveries. */
interface LossyLimit {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Accepts that the broker drops messages at the delivery limit. */
  readonly allowLossyLimit: boolean
}

/**
 * Returns a fault if the broker drops messages at the source's delivery limit. Every requeue, lost channel and consumer
 * timeout counts towards the limit, even for prefetched messages, so without a dead-letter target an outage loses
 * messages.
 */
export function lossyLimitFaults({ transport, source, allowLossyLimit }: LossyLimit): readonly string[] {
  const {
    deliveryLimit,
    nativeDeadLetter,
    // The transport warns of an unverified target.
    unverifiedDeadLetter = false,
    parksBeyondLimit = nativeDeadLetter || unverifiedDeadLetter,
  } = transport.capabilitiesOf(source)
  if (deliveryLimit === undefined || parksBeyondLimit || allowLossyLimit) return []
  return [
    `expected a dead-letter target (capability nativeDeadLetter) on ${source}, since it has a deliveryLimit of ${String(deliveryLimit)}, found none: after that many redeliveries the broker drops a message; give it one, or set allowLossyLimit: true`,
  ]
}

/** A source whose dead-letter setup is to be verified. */
interface SeenPlaces extends LossyLimit {
  /** Whether dead letters go to the broker's native dead-letter queue. */
  readonly parks: boolean
}

/**
 * Rechecks the declared dead-letter queue after subscribing, when the transport knows whether it exists and is bound.
 * Stops the pipeline if the check fails.
 *
 * @throws TopologyMismatchError when dead letters, or messages over the delivery limit, would be lost.
 */
export async function assertSeenPlaces(
  seen: SeenPlaces,
  pipeline: { readonly stop: () => Promise<unknown> },
): Promise<void> {
  const { transport, source, parks } = seen
  const missing = parks && !transport.capabilitiesOf(source).nativeDeadLetter
  const faults = [
    ...(missing
      ? [
          `expected the dead-letter queue of ${source} to exist and to be bound, found it missing or unbound; create it, or set retry.deadLetterDestination`,
        ]
      : []),
    ...lossyLimitFaults(seen),
  ]
  if (faults.length === 0) return
  await pipeline.stop()
  throw new TopologyMismatchError(faults.join('; '))
}
