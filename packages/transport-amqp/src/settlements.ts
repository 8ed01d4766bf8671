import type { SendResult, SettlementDriver } from '@litebus/core/adapter'
import type { ConsumeChannel } from './consume-channel.ts'
import type { AmqpDriverMessage } from './driver.ts'
import { safeText } from './errors.ts'
import type { SubscriptionSetup } from './subscription-setup.ts'
import type { AmqpQueue } from './topology/topology.ts'

/** A delivery and its channel; the delivery tag is valid only on that channel. */
export interface Held {
  /** The channel. */
  readonly channel: ConsumeChannel
  /** The message. */
  readonly message: AmqpDriverMessage
}

/** Dependencies of the settlement driver. */
export interface SettlementsOptions extends SubscriptionSetup {
  /** The source, if it is declared. */
  readonly declared: AmqpQueue | undefined
  /** The queue has a single active consumer, so its unsettled deliveries must be requeued together. */
  readonly keepsOrder: boolean
  /** Whether the subscription is ending. */
  readonly isOver: () => boolean
}

/** Settles the deliveries of one subscription. */
export function createSettlements(options: SettlementsOptions): SettlementDriver<Held> {
  const { connection, deadLetters, declared, keepsOrder, isOver } = options
  const { source } = options.request
  const { logger } = options.options
  return {
    accept: ({ channel, message }) => channel.settle(message, 'ack'),
    async returnToQueue({ channel, message }) {
      if (keepsOrder) {
        // Wait one turn, so that a stop requested at the same time takes effect first.
        await new Promise((resolve) => setImmediate(resolve))
        // Requeued alone, it would be redelivered here and then requeued again behind all others. Closing the channel
        // requeues it together with them, and cannot fail to do so.
        if (isOver()) return 'settled'
      }
      return channel.settle(message, 'requeue')
    },
    async discard({ channel, message }): Promise<SendResult> {
      try {
        // The dead-letter target may have been deleted since the consumer started; then everything is requeued until it
        // exists.
        if (connection.current !== undefined) await deadLetters.look(connection.current.driver, declared)
      } catch (error) {
        logger.error('a delivery cannot be discarded and is requeued', { source, reason: safeText(error) })
        await channel.close()
        return 'unknown'
      }
      return channel.settle(message, 'discard')
    },
  }
}
