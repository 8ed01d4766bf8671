import type { SendResult, SettlementDriver } from '@litebus/core/adapter'
import { safeText } from './errors.ts'
import type { OrderedBuffer } from './ordered-buffer.ts'
import type { Held, SubscriptionSetup } from './subscription-setup.ts'
import type { AmqpQueue } from './topology/topology.ts'

/** Dependencies of the settlement driver. */
export interface SettlementsOptions extends SubscriptionSetup {
  /** The source, if it is declared. */
  readonly declared: AmqpQueue | undefined
  /** The queue has a single active consumer, so its unsettled deliveries must be requeued together. */
  readonly keepsOrder: boolean
  /** Present if a requeue at the broker could change the order of the queue. */
  readonly buffer: OrderedBuffer | undefined
  /** Whether the subscription is ending. */
  readonly isOver: () => boolean
}

/** Settles the deliveries of one subscription. */
export function createSettlements(options: SettlementsOptions): SettlementDriver<Held> {
  const { connection, deadLetters, declared, keepsOrder, buffer, isOver } = options
  const { source } = options.request
  const { logger } = options.options
  const send = (held: Held, how: 'ack' | 'requeue' | 'discard'): Promise<SendResult> => {
    const sending = held.channel.settle(held.message, how)
    buffer?.settled(held, sending)
    return sending
  }
  const discardUnconfirmed = async (held: Held): Promise<SendResult> => {
    try {
      // The dead-letter target may have been deleted since the consumer started; then everything is requeued until it
      // exists.
      if (connection.current !== undefined) await deadLetters.look(connection.current.driver, declared)
    } catch (error) {
      logger.error('a delivery cannot be discarded and is requeued', { source, reason: safeText(error) })
      await held.channel.close()
      return 'unknown'
    }
    return send(held, 'discard')
  }
  const discard = (held: Held): Promise<SendResult> =>
    buffer === undefined ? discardUnconfirmed(held) : buffer.discard(held, () => discardUnconfirmed(held))
  return {
    accept: (held) => send(held, 'ack'),
    async returnToQueue(held) {
      if (buffer?.isPastLimit(held) === true) return discard(held)
      if (keepsOrder) {
        // Wait one turn, so that a stop requested at the same time takes effect first.
        await new Promise((resolve) => setImmediate(resolve))
        // Requeued alone, it would be redelivered here and then requeued again behind all others. Closing the channel
        // requeues it together with them, and cannot fail to do so.
        if (isOver()) return 'settled'
      }
      return buffer?.requeue(held) === true ? 'settled' : send(held, 'requeue')
    },
    discard,
  }
}
