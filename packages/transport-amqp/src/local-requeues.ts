/*
 * Keeps the requeues of an ordered quorum queue in this process.
 *
 * A quorum queue forgets the position of a requeued message. When a channel closes, the queue takes its messages back in
 * the order of their latest deliveries. For example, a consumer holds messages 1 and 2 of a key, requeues 1, and receives
 * it again. If its connection then breaks, the next consumer gets 2 before 1, and cannot know that.
 *
 * So a message with an ordering key stays unacknowledged, and is handed out again from here. Only the close of its channel
 * returns it to the broker, together with the messages behind it. This file also does what the broker would have done: it
 * counts the deliveries, and reports when the queue's delivery limit is exceeded.
 */
import { crc32 } from 'node:zlib'
import type { DeliveryFacts, ManagedSubscription, Timer } from '@litebus/core/adapter'
import { maxHoldMs } from './capabilities.ts'
import type { ConsumeChannel } from './consume-channel.ts'
import type { Held, SubscriptionSetup } from './subscription-setup.ts'
import { keepsItsOrder, type AmqpQueue } from './topology/topology.ts'

/** The local requeues of one subscription. */
export interface LocalRequeues {
  /** Hands out a delivery of the broker. Its count includes the earlier local requeues of its message. */
  add(held: Held, facts: DeliveryFacts): void
  /** Whether a requeue would exceed the queue's delivery limit, although the broker has not counted that far. */
  isPastLimit(held: Held): boolean
  /** Requeues a delivery here. False if it has no order to keep, and has to be requeued at the broker. */
  requeue(held: Held): boolean
  /** Called when a delivery is acknowledged or discarded. */
  settled(held: Held): void
  /** Called when a channel has ended. */
  ended(channel: ConsumeChannel): void
}

/** Beyond this many messages, the count of the least recently requeued one is forgotten. */
const mostCounts = 10_000
/** How long a channel that has to be replaced waits for the handlers of other keys. That is their default time limit. */
const handlerWaitMs = 30_000

/** Whether a requeue at the broker could change the order of a subscription's source. */
export function needsLocalRequeues({ request }: SubscriptionSetup, queue: AmqpQueue): boolean {
  // A classic queue keeps the position. A redrive holds its messages without their bodies, and runs no handlers.
  if (!keepsItsOrder(queue) || queue.kind === 'classic' || request.scans || request.holdsMany === true)
    return false
  return Math.max(request.prefetch, request.maxInFlightIfSmall ?? 0) > 1
}

/** Creates the local requeues of a subscription to `queue`. */
export function createLocalRequeues(
  { options: { clock }, request, requeueCounts }: SubscriptionSetup,
  queue: AmqpQueue,
  subscription: () => Pick<ManagedSubscription<Held>, 'add' | 'takeUnstarted'>,
): LocalRequeues {
  const unsettled = new Set<Held>()
  /** The deliveries that were requeued here and are not settled, each with the timer of its hold limit. */
  const holds = new Map<Held, Timer>()

  const keyOf = ({ facts }: Held): string | undefined =>
    request.orderOf === undefined || facts === undefined ? '' : request.orderOf(facts)
  const nameOf = ({ message }: DeliveryFacts): string =>
    JSON.stringify([queue.name, message.messageId, crc32(message.body)])
  const withEarlierRequeues = (facts: DeliveryFacts): DeliveryFacts => {
    if (requeueCounts.size === 0) return facts
    // A first delivery of a known message is a new copy, for example after a redrive.
    if (!facts.redelivered) requeueCounts.delete(nameOf(facts))
    const earlier = facts.redelivered ? requeueCounts.get(nameOf(facts)) : undefined
    return earlier === undefined ? facts : { ...facts, deliveryCount: (facts.deliveryCount ?? 2) + earlier }
  }
  const count = (facts: DeliveryFacts): void => {
    const name = nameOf(facts)
    const earlier = requeueCounts.get(name) ?? 0
    requeueCounts.delete(name)
    requeueCounts.set(name, earlier + 1)
    const [oldest] = requeueCounts.keys()
    if (requeueCounts.size > mostCounts && oldest !== undefined) requeueCounts.delete(oldest)
  }
  /**
   * Replaces a channel. The deliveries of the keys that keep being requeued go back with it, so it waits only for the other
   * deliveries that have been handed out.
   */
  const retire = (channel: ConsumeChannel): void => {
    if (channel.isRetiring) return
    const waitingKeys = new Set([...holds.keys()].map(keyOf))
    for (const held of subscription().takeUnstarted()) unsettled.delete(held)
    const running = [...unsettled].filter((held) => !waitingKeys.has(keyOf(held)))
    channel.retire(
      () => running.filter((held) => unsettled.has(held)).length,
      Math.min(handlerWaitMs, maxHoldMs(queue) / 2),
    )
  }
  /** A local requeue does not restart the broker's consumer timeout, so the channel is replaced before that ends it. */
  const limitHold = (held: Held, receivedAtMs: number): void => {
    if (holds.has(held)) return
    const leftMs = Math.max(0, receivedAtMs + maxHoldMs(queue) - clock.monotonic())
    holds.set(held, clock.schedule(leftMs, retire.bind(undefined, held.channel)))
  }
  const settled = (held: Held): void => {
    holds.get(held)?.cancel()
    holds.delete(held)
    unsettled.delete(held)
  }
  return {
    add(held, received) {
      held.facts = withEarlierRequeues(received)
      held.receivedAtMs = clock.monotonic()
      unsettled.add(held)
      subscription().add(held, held.facts)
    },
    isPastLimit: ({ facts }) =>
      (facts?.deliveryCount ?? 1) > (queue.deliveryLimit ?? Number.POSITIVE_INFINITY) &&
      facts !== undefined &&
      requeueCounts.has(nameOf(facts)),
    requeue(held) {
      const { channel, facts, receivedAtMs = 0 } = held
      const isOrdered = channel.open && keyOf(held) !== undefined
      if (facts === undefined || !isOrdered || channel.isRetiring) {
        settled(held)
        return isOrdered
      }
      count(facts)
      limitHold(held, receivedAtMs)
      held.facts = { ...facts, redelivered: true, deliveryCount: (facts.deliveryCount ?? 1) + 1 }
      subscription().add(held, held.facts)
      return true
    },
    settled,
    ended(channel) {
      for (const held of new Set([...unsettled, ...holds.keys()])) if (held.channel === channel) settled(held)
    },
  }
}
