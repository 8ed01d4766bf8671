import { wireHeaders } from '@litebus/core'
import type { AmqpDriverMessage } from './driver.ts'
import { onScratchChannel } from './scratch-channel.ts'
import type { SubscriptionSetup } from './subscription-setup.ts'

/**
 * On the first delivery with an ordering key, warns if other consumers share the queue: messages of one key are then
 * spread across consumers and can be reordered unnoticed.
 */
export function createOrderCheck({
  connection,
  options,
  request,
}: SubscriptionSetup): (message: AmqpDriverMessage) => void {
  const { source } = request
  let isDone = false
  const check = async (): Promise<void> => {
    const driver = connection.current?.driver
    if (driver === undefined) return
    const { consumerCount } = await onScratchChannel(driver, (channel) => channel.checkQueue(source))
    if (consumerCount < 2) return
    options.logger.warn('messages with ordering keys come from a queue that does not keep their order', {
      source,
      consumers: consumerCount,
      advice: 'declare the queue with ordered: true, or consume from it with one instance',
    })
  }
  return ({ properties }) => {
    if (isDone || properties.headers?.[wireHeaders.orderingKey] === undefined) return
    isDone = true
    // A failed check is no reason to warn.
    check().catch(() => undefined)
  }
}
