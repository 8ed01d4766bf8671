import { hopHeaders, type Delivery } from '@litebus/core/adapter'
import type { Handoff } from '@litebus/delivery'

/** Header of a dead letter that omits its body: the delivery id under which the source still has the message. */
const referenceHeader = 'litebus-dead-letter-reference'

/**
 * A handoff for sources that keep settled messages, such as a log. If a dead letter is too large for its destination,
 * publishes a reference to the original without the body. Holding the original would block later messages forever.
 */
export function referringHandoff(
  handoff: Handoff,
  { deliveryId, staysReadable }: Pick<Delivery, 'deliveryId' | 'staysReadable'>,
): Handoff {
  if (staysReadable !== true || deliveryId === undefined) return handoff
  return {
    async deliver(copy, heldUntil, options) {
      if (copy.headers[hopHeaders.deadLetter] !== 'true') return handoff.deliver(copy, heldUntil, options)
      const result = await handoff.deliver(copy, heldUntil, { ...options, whenRefused: 'answer' })
      if (result !== 'unpublishable') return result
      const headers = { ...copy.headers, [referenceHeader]: deliveryId }
      return handoff.deliver({ ...copy, body: new Uint8Array(), headers }, heldUntil, options)
    },
  }
}
