import type { SendResult, SettlementDriver } from '@litebus/core/adapter'
import { safeText } from './errors.ts'
import type { LocalRequeues } from './local-requeues.ts'
import type { Held, SubscriptionSetup } from './subscription-setup.ts'
import type { AmqpQueue } from './topology/topology.ts'

/** Dependencies of the settlement driver. */
export interface SettlementsOptions extends SubscriptionSetup {
  /** The source, if it is declared. */
  readonly declared: AmqpQueue | undefined
  /** The queue has a single active consumer, so its unsettled deliveries must be requeued together. */
  readonly keepsOrder: boolean
  /** Present if a requeue at the broker could change the order of the queue. */
  readonly local: LocalRequeues | undefined
  /** Whether the subscription is ending. */
  readonly isOver: () => boolean
}

/** Settles the deliveries of one subscription. */
export function createSettlements(options: SettlementsOptions): SettlementDriver<Held> {
  const { connection, deadLetters, declared, keepsOrder, local, isOver } = options
  const { source } = options.request
  const { logger } = options.options
  const discard = async (held: Held): Promise<SendResult> => {
    const { channel, message } = held
    local?.settled(held)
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
  }
  return {
    accept(held) {
      local?.settled(held)
      return held.channel.settle(held.message, 'ack')
    },
    async returnToQueue(held) {
      if (local?.isPastLimit(held) === true) return discard(held)
      if (keepsOrder) {
        // Wait one turn, so that a stop requested at the same time takes effect first.
        await new Promise((resolve) => setImmediate(resolve))
        // Requeued alone, it would be redelivered here and then requeued again behind all others. Closing the channel
        // requeues it together with them, and cannot fail to do so.
        if (isOver()) return 'settled'
      }
      return local?.requeue(held) === true ? 'settled' : held.channel.settle(held.message, 'requeue')
    },
    discard,
  }
}
