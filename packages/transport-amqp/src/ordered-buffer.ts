/*
 * Stands between an ordered quorum queue and its subscriber, because that queue forgets the position of a returned message.
 *
 * A quorum queue appends returned messages to a list, which it delivers first. Order therefore survives only if every channel
 * takes that whole list, and returns all of its messages together. That has these consequences:
 *
 * - The broker's prefetch depends on the queue alone. If a channel returned 256 messages, and the next took 32 and closed too,
 *   those 32 would end up behind the other 224. The subscriber's own limits only decide how many deliveries leave this buffer.
 * - A requeued message with an ordering key stays unacknowledged, and is handed out again from here. At the broker, it would
 *   be redelivered after its successors, and the close of the channel would then return it behind them.
 * - Nothing is handed out until the broker has received a discard. If the discard were lost with its connection, the message
 *   would come again after its successors had been handled.
 * - The channel is replaced before its oldest delivery reaches the consumer timeout. RabbitMQ 4.3 would return only the expired
 *   deliveries, and give later messages to the next consumer while this one holds the rest.
 *
 * The prefetch cannot bound memory, so the buffer drops all deliveries from the first that exceeds its budget. They stay
 * unacknowledged. When the deliveries before them are settled, the channel is replaced, and the broker sends them again.
 */
import {
  withTimeoutOr,
  type DeliveryFacts,
  type ManagedSubscription,
  type SendResult,
  type SubscribeRequest,
  type Timer,
} from '@litebus/core/adapter'
import { maxHoldMs } from './capabilities.ts'
import type { ConsumeChannel } from './consume-channel.ts'
import { createRequeueCounter } from './requeue-counter.ts'
import type { Held, SubscriptionSetup } from './subscription-setup.ts'
import { isOrderedQuorum, type AmqpQueue } from './topology/topology.ts'

/** The deliveries of one subscription to an ordered quorum queue. */
export interface OrderedBuffer {
  /** Takes a delivery of the broker, and hands it out when the subscriber has room. */
  add(held: Held, facts: DeliveryFacts): void
  /** Whether a requeue would exceed the queue's delivery limit. The broker does not count the requeues that stay here. */
  isPastLimit(held: Held): boolean
  /** Requeues a delivery here. False if it has no order to keep, and has to be requeued at the broker. */
  requeue(held: Held): boolean
  /** Discards with `send`, and resolves when the broker has received that, or the channel has ended. */
  discard(held: Held, send: () => Promise<SendResult>): Promise<SendResult>
  /** Called when the settlement of a delivery is being sent. The next delivery is handed out after that. */
  settled(held: Held, sending: Promise<unknown>): void
  /** Called when a channel has ended. */
  ended(channel: ConsumeChannel): void
}

/** The subscription that a buffer serves. */
export interface BufferedSubscription {
  /** Returns the subscription, which is created after the buffer. */
  readonly subscription: () => Pick<ManagedSubscription<Held>, 'add' | 'takeUnstarted' | 'maxInFlight'>
  /** Replaces a channel in a way of its own, and then returns true. */
  readonly replaces: (channel: ConsumeChannel) => boolean
}

interface Entry {
  readonly held: Held
  readonly receivedAtMs: number
  /** How long it waited here before it was handed out. */
  waitedMs: number
  /** What is handed out next, or was handed out last. */
  facts: DeliveryFacts
  isRequeued: boolean
}

/** The unsettled deliveries of one channel. `handedOut` and `waiting` are in the order of the queue. */
interface ChannelState {
  readonly handedOut: Map<Held, Entry>
  readonly waiting: Entry[]
  /** The requeued ones of `handedOut` that are due to be handed out again. */
  readonly again: Entry[]
  /** The number of discards that the broker has not confirmed. */
  discarding: number
  bytes: number
  /** When the first delivery was dropped. */
  droppedAtMs: number | undefined
  holdTimer: Timer | undefined
  refillTimer: Timer | undefined
}

/** The budget for the bodies of one channel. */
const mostBytes = 64 * 1024 * 1024
/** So many deliveries are kept whatever their size. That bounds how often the broker sends a message again. */
const fewestKept = 32
/** How long a channel that has to be replaced waits for running handlers. That is their default time limit. */
const handlerWaitMs = 30_000
/** How long a discard may take. That is less than the default budget of a settlement, after which the next message would run. */
const discardWaitMs = 4000

/** Whether a subscription needs the buffer. A redrive does not: it holds messages without their bodies, and runs no handlers. */
export function needsOrderedBuffer(request: SubscribeRequest, queue: AmqpQueue): boolean {
  return isOrderedQuorum(queue) && !request.scans && request.holdsMany !== true
}

/**
 * The broker's prefetch. Never lower these numbers in a release. A closed channel counts as a delivery of each prefetched
 * message, so a queue with a low delivery limit gets the smaller one.
 */
export function orderedPrefetch({ deliveryLimit = Number.POSITIVE_INFINITY }: AmqpQueue): number {
  return deliveryLimit < 100 ? fewestKept : 256
}

/** Creates the buffer of a subscription to `queue`. */
export function createOrderedBuffer(
  { options: { clock }, request, requeueCounts }: SubscriptionSetup,
  queue: AmqpQueue,
  { subscription, replaces }: BufferedSubscription,
): OrderedBuffer {
  const channels = new Map<ConsumeChannel, ChannelState>()
  const keyOf = (facts: DeliveryFacts): string | undefined =>
    request.orderOf === undefined ? '' : request.orderOf(facts)
  const counter = createRequeueCounter(requeueCounts, keyOf)
  const holdMs = maxHoldMs(queue)
  const waitMs = Math.min(handlerWaitMs, holdMs / 4)

  const stateOf = (channel: ConsumeChannel): ChannelState => {
    let state = channels.get(channel)
    if (state === undefined) {
      const timers = { holdTimer: undefined, refillTimer: undefined }
      state = {
        handedOut: new Map(),
        waiting: [],
        again: [],
        discarding: 0,
        bytes: 0,
        droppedAtMs: undefined,
        ...timers,
      }
      channels.set(channel, state)
    }
    return state
  }
  /** The deliveries of keys that keep being requeued go back with the channel, so it waits only for the others. */
  const replace = (channel: ConsumeChannel, { handedOut }: ChannelState, withinMs: number): void => {
    if (channel.isRetiring || replaces(channel)) return
    const entries = [...handedOut.values()]
    const waitingKeys = new Set(
      entries.filter(({ isRequeued }) => isRequeued).map(({ facts }) => keyOf(facts)),
    )
    for (const held of subscription().takeUnstarted()) handedOut.delete(held)
    const running = entries.filter(({ facts }) => !waitingKeys.has(keyOf(facts)))
    channel.retire(() => running.filter(({ held }) => handedOut.has(held)).length, withinMs)
  }
  const limitHold = (channel: ConsumeChannel, state: ChannelState): void => {
    const [oldest = state.waiting[0]] = state.handedOut.values()
    const sinceMs = oldest?.receivedAtMs ?? state.droppedAtMs
    state.holdTimer = undefined
    if (sinceMs === undefined) return
    const leftMs = sinceMs + holdMs - clock.monotonic()
    // A handler gets back the time that its delivery has lost here, as far as the consumer timeout of 1.5 × holdMs allows.
    if (leftMs <= 0) replace(channel, state, Math.max(waitMs, Math.min(oldest?.waitedMs ?? 0, holdMs * 0.4)))
    else state.holdTimer = clock.schedule(leftMs, limitHold.bind(undefined, channel, state))
  }
  const hasRoom = ({ handedOut }: ChannelState): boolean =>
    handedOut.size < Math.max(request.prefetch, subscription().maxInFlight ?? 0)
  const handOut = (channel: ConsumeChannel, state: ChannelState): void => {
    while (!channel.isRetiring && channel.open && state.discarding === 0) {
      const requeued = state.again.shift()
      if (requeued !== undefined) {
        subscription().add(requeued.held, requeued.facts)
        continue
      }
      if (!hasRoom(state)) return
      const entry = state.waiting.shift()
      if (entry === undefined) {
        if (state.droppedAtMs !== undefined) fetchDropped(channel, state)
        return
      }
      entry.waitedMs = clock.monotonic() - entry.receivedAtMs
      state.handedOut.set(entry.held, entry)
      subscription().add(entry.held, entry.facts)
    }
  }
  /** Replaces the channel when everything is settled, or when the remaining deliveries make no progress. */
  const fetchDropped = (channel: ConsumeChannel, state: ChannelState): void => {
    state.refillTimer?.cancel()
    const delayMs = state.handedOut.size === 0 ? 0 : waitMs
    state.refillTimer = clock.schedule(delayMs, replace.bind(undefined, channel, state, 0))
  }
  const entryOf = (held: Held): Entry | undefined => channels.get(held.channel)?.handedOut.get(held)

  return {
    add(held, facts) {
      const { channel } = held
      if (!channel.open) return
      const state = stateOf(channel)
      if (state.droppedAtMs !== undefined) return
      const { byteLength } = facts.message.body
      const receivedAtMs = clock.monotonic()
      const kept = state.handedOut.size + state.waiting.length
      if (state.bytes + byteLength > mostBytes && kept >= Math.max(fewestKept, request.prefetch))
        state.droppedAtMs = receivedAtMs
      else {
        state.bytes += byteLength
        state.waiting.push({
          held,
          receivedAtMs,
          waitedMs: 0,
          facts: counter.withRequeues(facts),
          isRequeued: false,
        })
      }
      if (state.holdTimer === undefined) limitHold(channel, state)
      handOut(channel, state)
    },
    isPastLimit: (held) =>
      (entryOf(held)?.facts.deliveryCount ?? 1) > (queue.deliveryLimit ?? Number.POSITIVE_INFINITY),
    requeue(held) {
      const entry = entryOf(held)
      if (entry === undefined || keyOf(entry.facts) === undefined) return false
      const state = stateOf(held.channel)
      if (held.channel.isRetiring) return state.handedOut.delete(held)
      const { facts } = entry
      counter.add(facts)
      entry.isRequeued = true
      entry.facts = { ...facts, redelivered: true, deliveryCount: (facts.deliveryCount ?? 1) + 1 }
      state.again.push(entry)
      handOut(held.channel, state)
      return true
    },
    async discard({ channel }, send) {
      const state = channels.get(channel)
      if (state === undefined) return send()
      state.discarding += 1
      const confirmed = send().then(async (result) => {
        await channel.roundTrip()
        return result
      })
      const result = await withTimeoutOr(confirmed, { clock, limitMs: discardWaitMs }, 'unknown')
      if (result === 'unknown') channel.abandon()
      state.discarding -= 1
      handOut(channel, state)
      return result
    },
    settled(held, sending) {
      const state = channels.get(held.channel)
      const entry = state?.handedOut.get(held)
      if (state === undefined || entry === undefined) return
      state.handedOut.delete(held)
      state.bytes -= entry.facts.message.body.byteLength
      counter.forget(entry.facts)
      // The next handler may crash the process, and this settlement must not be lost with it.
      if (state.waiting.length > 0 || state.droppedAtMs !== undefined)
        void sending.then(handOut.bind(undefined, held.channel, state))
    },
    ended(channel) {
      const state = channels.get(channel)
      state?.holdTimer?.cancel()
      state?.refillTimer?.cancel()
      channels.delete(channel)
    },
  }
}
