import {
  createSubscription,
  untilAborted,
  type Delivery,
  type ManagedSubscription,
  type SendResult,
  type SubscribeRequest,
} from '@litebus/core/adapter'
import type { MemoryQueue } from './broker/memory-queue.ts'
import type { StoredMessage } from './broker/stored-message.ts'
import type { MemoryConnection } from './connection.ts'
import { missingQueue } from './errors.ts'
import type { ResolvedMemoryOptions } from './options.ts'

/** A message that was delivered on the current channel and is not settled, whether handed out or not. */
interface Held {
  readonly queue: MemoryQueue
  readonly stored: StoredMessage
}

/** Dependencies and settings of a subscription. */
export interface MemorySubscriptionSetup {
  /** Options of the transport. */
  readonly options: ResolvedMemoryOptions
  /** Its connection. */
  readonly connection: MemoryConnection
  /** The subscriber's options. */
  readonly request: SubscribeRequest
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
}

/** Starts a subscription that resubscribes after every connection loss and consumer cancel. */
export async function createMemorySubscription(
  setup: MemorySubscriptionSetup,
): Promise<ManagedSubscription<Held>> {
  const { options, connection, request } = setup
  const { internals } = options.broker
  const { prefetch } = request
  /** Identifies this subscription to its queue, across pauses. */
  const owner = {}
  const held = new Set<Held>()
  let detach: (() => void) | undefined

  const send = (ref: Held, act: () => void): Promise<SendResult> => {
    const fault = internals.settlementFaults.next()
    if (fault?.result === 'notSent') return Promise.resolve('notSent')
    held.delete(ref)
    if (fault !== undefined && fault.arrived !== true) {
      internals.giveBack(ref.queue, ref.stored)
      if (ref.queue.options.ordered === true) giveBackUnstarted()
    } else act()
    ref.queue.offer()
    return Promise.resolve(fault?.result ?? 'settled')
  }
  const giveBack = (refs: readonly Held[]): void => {
    for (const ref of refs) {
      held.delete(ref)
      internals.giveBack(ref.queue, ref.stored)
    }
  }
  /** Requeues prefetched deliveries, which would otherwise overtake a requeued one. */
  const giveBackUnstarted = (): void => {
    const refs = subscription.takeUnstarted()
    // No handler saw these: repeated requeues of an earlier message must not use up their delivery limit.
    for (const { stored } of refs) stored.deliveries -= 1
    giveBack(refs)
  }
  const stopReceiving = (): void => {
    detach?.()
    detach = undefined
  }
  /** Closes the channel and requeues its unsettled deliveries. */
  const endChannel = (): void => {
    stopReceiving()
    giveBack([...held])
  }
  const loseChannel = (): void => {
    endChannel()
    subscription.lost()
  }
  const take = (queue: MemoryQueue, stored: StoredMessage): void => {
    const ref = { queue, stored }
    held.add(ref)
    const { message, deliveries, attempt, firstFailureAt } = stored
    subscription.add(ref, {
      message: { ...message, destination: request.source },
      redelivered: deliveries > 1,
      deliveryCount: deliveries,
      ...(message.messageId === undefined ? {} : { deliveryId: message.messageId }),
      ...(attempt === undefined ? {} : { attempt }),
      ...(firstFailureAt === undefined ? {} : { firstFailureAt }),
    })
  }
  const followed = new WeakSet<AbortSignal>()
  const follow = (lost: AbortSignal | undefined): void => {
    if (lost === undefined || followed.has(lost)) return
    followed.add(lost)
    lost.addEventListener('abort', loseChannel, { once: true, signal: subscription.ended })
  }

  const subscription = createSubscription<Held>({
    request,
    onDelivery: setup.onDelivery,
    nativeReturnDelay: true,
    driver: {
      connect: (signal) => connection.current() ?? untilAborted(connection.next(), signal),
      attach() {
        follow(connection.current())
        const queue = internals.queue(request.source)
        if (queue === undefined) throw missingQueue(request.source)
        detach ??= queue.attach({
          owner,
          wants: () => held.size < prefetch,
          take: (stored) => {
            take(queue, stored)
          },
          cancelled: () => {
            detach = undefined
            subscription.cancelled()
          },
        })
      },
      detach: stopReceiving,
      close: endChannel,
      giveBack,
      accept: (ref) =>
        send(ref, () => {
          ref.queue.remove(ref.stored)
        }),
      returnToQueue: (ref, how) =>
        send(ref, () => {
          internals.giveBack(ref.queue, ref.stored, how)
          if (ref.queue.options.ordered === true) giveBackUnstarted()
        }),
      discard: (ref) =>
        send(ref, () => {
          internals.discard(ref.queue, ref.stored)
        }),
    },
    reconnect: { initialDelayMs: 10, maxDelayMs: 100, jitter: 'none' },
    missingSourceGraceMs: options.missingSourceGraceMs,
    logger: options.logger,
    clock: internals.clock,
  })
  const stopListening = internals.board.onCloseChannels((queue) => {
    if (queue === request.source) loseChannel()
  })
  subscription.ended.addEventListener('abort', stopListening, { once: true })
  await subscription.start()
  return subscription
}
