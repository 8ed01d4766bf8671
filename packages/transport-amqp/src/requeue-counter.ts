import { crc32 } from 'node:zlib'
import type { DeliveryFacts } from '@litebus/core/adapter'

/**
 * Remembers the requeues that stayed in this process, so that they still count when the broker redelivers their message on
 * another channel. That needs a message id: two messages without one may be equal in everything.
 */
export interface RequeueCounter {
  /** Adds the earlier requeues of a message to the broker's count. */
  withRequeues(facts: DeliveryFacts): DeliveryFacts
  /** Counts a requeue. */
  add(facts: DeliveryFacts): void
  /** Called when a message has left its queue. */
  forget(facts: DeliveryFacts): void
}

/** Beyond this many messages, the count of the least recently requeued one is forgotten. */
const mostCounts = 10_000

/** Creates a counter on `counts`, which outlasts subscriptions. */
export function createRequeueCounter(
  counts: Map<string, number>,
  keyOf: (facts: DeliveryFacts) => string | undefined,
): RequeueCounter {
  const nameOf = (facts: DeliveryFacts): string => {
    const { destination, messageId, body } = facts.message
    return JSON.stringify([destination, messageId, keyOf(facts), crc32(body)])
  }
  return {
    withRequeues(facts) {
      if (counts.size === 0) return facts
      // A first delivery of a known message is a new copy, for example after a redrive.
      if (!facts.redelivered) counts.delete(nameOf(facts))
      const earlier = facts.redelivered ? counts.get(nameOf(facts)) : undefined
      return earlier === undefined ? facts : { ...facts, deliveryCount: (facts.deliveryCount ?? 2) + earlier }
    },
    add(facts) {
      if (facts.message.messageId === undefined) return
      const name = nameOf(facts)
      const earlier = counts.get(name) ?? 0
      counts.delete(name)
      counts.set(name, earlier + 1)
      const [oldest] = counts.keys()
      if (counts.size > mostCounts && oldest !== undefined) counts.delete(oldest)
    },
    forget(facts) {
      if (counts.size > 0 && facts.redelivered) counts.delete(nameOf(facts))
    },
  }
}
