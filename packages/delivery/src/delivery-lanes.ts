import type { Clock } from '@litebus/core'
import type { PipelinedCapabilities } from '@litebus/core/internal'
import { createKeySequencer } from './key-sequencer.ts'
import type { DeliveryLanes } from './lanes.ts'
import { createOrderedLanes } from './ordered-lanes.ts'

/** Options of the lanes. */
export interface DeliveryLanesOptions {
  /** What the source can do. */
  readonly capabilities: PipelinedCapabilities
  /** Most deliveries handled at a time. */
  readonly maxInFlight: number
  /** Deliveries that the broker may send in advance. */
  readonly prefetch: number
  /** The clock. */
  readonly clock: Clock
}

/** Chooses the lane implementation that preserves the source's ordering guarantee. */
export function createDeliveryLanes({
  capabilities,
  maxInFlight,
  prefetch,
  clock,
}: DeliveryLanesOptions): DeliveryLanes {
  const { orderedStream, pausable, perMessageAck, deliveryLimit = Number.POSITIVE_INFINITY } = capabilities
  const { pipelinedAcks = false } = capabilities
  // On other sources, a requeued message may go to another consumer, or the transport preserves its position.
  if (orderedStream && !pausable && !pipelinedAcks) {
    // If prefetch exceeds `maxInFlight`, a redelivery needs a free slot to be handed out: reserve one.
    const mostWaiting = prefetch > maxInFlight ? maxInFlight - 1 : Number.POSITIVE_INFINITY
    return createOrderedLanes({ deliveryLimit, mostWaiting, clock })
  }
  const sequencer = createKeySequencer()
  // With offset commits, a lost ack redelivers the message and all later ones in order. So the next delivery need not
  // wait for the ack's response, which on Kafka is a batched commit.
  const goesOnUnanswered = orderedStream && (pipelinedAcks || !perMessageAck)
  return {
    run(key, { deliveryCount = 0 }, { handle, giveBack }) {
      // Past the delivery limit a requeued message is not redelivered, so later ones need not wait for it.
      const comesAgain = deliveryCount <= deliveryLimit
      const onReturned = (): void => {
        if (comesAgain) sequencer.cutKey(key)
      }
      return sequencer.run(key, {
        handle: (goOn) => handle({ onReturned, onAccepted: goesOnUnanswered ? goOn : () => undefined }),
        giveBack: () => giveBack(() => undefined),
        comesAgain,
      })
    },
    lost() {
      sequencer.lost()
    },
    cut() {
      sequencer.cut()
    },
  }
}
