import { createHash } from 'node:crypto'
import type { Logger } from '@litebus/core'
import { errorFields, type BoundedLines, type Delivery } from '@litebus/core/adapter'
import { messageIdOf } from '@litebus/delivery/internal'

/**
 * Logs that `contractOf` threw for a delivery, and returns how often it has thrown for that delivery in this process.
 */
export type CountContractFault = (delivery: Delivery, error: unknown) => number

/** Limit on tracked deliveries; the oldest are evicted first. */
const remembered = 10_000

/**
 * Counts locally, since Kafka and RabbitMQ classic queues have no delivery count: a message would be requeued forever.
 */
export function countContractFaults(options: {
  readonly source: string
  readonly maxDeliveries: number
  readonly logger: Logger
  readonly lines: BoundedLines
}): CountContractFault {
  const { source, maxDeliveries, logger, lines } = options
  const faults = new Map<string, number>()
  return (delivery, error) => {
    lines.tell('contractOf', (count) => {
      const messageId = messageIdOf(delivery)
      logger.error('contractOf threw: the delivery is requeued, and is parked after maxDeliveries', {
        source,
        messageId,
        ...errorFields(error),
        count,
      })
    })
    const { deliveryId = '', message } = delivery
    const key = createHash('sha256').update(deliveryId).update(message.body).digest('base64')
    const count = (faults.get(key) ?? 0) + 1
    // The message is dead-lettered now: reset its count for a later redrive.
    if (count > maxDeliveries) faults.delete(key)
    else faults.set(key, count)
    const [oldest = key] = faults.keys()
    if (faults.size > remembered) faults.delete(oldest)
    return count
  }
}
