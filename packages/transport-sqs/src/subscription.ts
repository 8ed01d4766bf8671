import type { Message } from '@aws-sdk/client-sqs'
import { isLiteBusError } from '@litebus/core'
import {
  backoffDelayMs,
  createSubscription,
  sleep,
  type Delivery,
  type ManagedSubscription,
  type SendResult,
  type SubscribeRequest,
} from '@litebus/core/adapter'
import type { SqsCalls } from './calls.ts'
import { explained, readFault, unavailable } from './errors.ts'
import { createGroupLines } from './group-lines.ts'
import { forgetContent, holdMessage, isHidden, type HeldMessage } from './held-message.ts'
import { loggingRefusals } from './log-refusals.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { isFifo, type Queues } from './queues.ts'
import { createReceiveSize } from './receive-size.ts'
import { createReceiver } from './receiver.ts'
import { createSettlements } from './settlements.ts'
import { createVisibilityKeeper } from './visibility.ts'

/** Dependencies and settings of a subscription. */
export interface SqsSubscriptionSetup {
  /** Options of the transport. */
  readonly options: ResolvedSqsOptions
  /** The SQS requests. */
  readonly calls: SqsCalls
  /** Queue lookup and cache. */
  readonly queues: Queues
  /** Options of this subscription. */
  readonly request: SubscribeRequest
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
  /** Registers work that continues after the subscription has ended. */
  readonly afterwards: (work: Promise<unknown>) => void
  /** Aborts when the transport is closed, which ends that work too. */
  readonly closedSignal: AbortSignal
}

/**
 * How long settlements wait to be batched. Not used on FIFO queues, where the next message waits for the settlement.
 */
const lingerMs = 5
/** Caps the backoff after failed receives: it runs inside an attach, which times out after a minute. */
const longestPauseMs = 30_000
/** Caps long polls that a stop waits for. An aborted poll may still receive messages. */
const awaitedPollMs = 2000

/** Starts a subscription. Received messages stay valid until settled, regardless of connection losses. */
export async function createSqsSubscription(
  setup: SqsSubscriptionSetup,
): Promise<ManagedSubscription<HeldMessage>> {
  const { options, calls, queues, request, closedSignal } = setup
  const { clock, logger, random, reconnect, visibilityTimeoutMs } = options
  const { source, maxInFlight, prefetch } = request
  const lines = createGroupLines()
  const held = new Set<HeldMessage>()
  let url = ''
  let failures = 0
  let lastFault: string | undefined
  let sawLastReceive = false
  /** True while a stop still hands out last receives. */
  let isDraining = false
  let onLeft: (() => void) | undefined

  const deliveryLimit = (): number | undefined => queues.known(source)?.deliveryLimit
  /** If this message is requeued, SQS moves it to the dead-letter queue. */
  const isLastReceive = ({ facts }: HeldMessage): boolean =>
    (facts.deliveryCount ?? 1) > (deliveryLimit() ?? Infinity)
  const expectsLastReceives = (): boolean =>
    request.holdsMany !== true && (sawLastReceive || deliveryLimit() === 0)
  const size = createReceiveSize({ deliveryLimit, clock })
  const heldCalls = loggingRefusals(calls, { source, logger, clock })
  const keeper = createVisibilityKeeper({
    hide: (entries) => heldCalls.hide(url, entries),
    visibilityTimeoutMs,
    source,
    logger,
    clock,
  })
  const settlements = createSettlements({
    calls: heldCalls,
    url: () => url,
    lingerMs: isFifo(source) ? 0 : lingerMs,
    keeper,
    closedSignal,
    clock,
    random,
  })
  const hold = (message: Message, nowMs: number): HeldMessage => {
    const one = holdMessage(message, { source, nowMs, hiddenMs: visibilityTimeoutMs })
    held.add(one)
    keeper.keep(one)
    return one
  }
  const handOut = (one: HeldMessage): void => {
    if (subscription.ending.aborted && (!isDraining || !isLastReceive(one))) {
      void returnAll([one, ...lines.leave(one)])
      return
    }
    subscription.add(one, one.facts)
    if (request.holdsMany === true) forgetContent(one)
  }
  const letGo = (one: HeldMessage): void => {
    held.delete(one)
    receiver.wake()
    onLeft?.()
  }
  const returnOne = async (one: HeldMessage, delayMs?: number): Promise<SendResult> => {
    const result = await settlements.giveBack(one, delayMs)
    letGo(one)
    return result
  }
  /**
   * Requeues the later messages first: a group is blocked if its first message is visible while a later one is held.
   */
  const returnInOrder = async (line: readonly HeldMessage[], delayMs?: number): Promise<SendResult> => {
    const [first, ...behind] = line
    await Promise.all(behind.map((one) => returnOne(one)))
    return first === undefined ? 'settled' : await returnOne(first, delayMs)
  }
  const returnAll = async (refs: readonly HeldMessage[]): Promise<void> => {
    const count = refs.filter(isLastReceive).length
    if (count > 0) {
      logger.warn('unhandled messages are requeued on their last receive: SQS will dead-letter them', {
        source,
        count,
        advice: 'redrive them, and raise maxReceiveCount of the queue',
      })
    }
    const byGroup = new Map<string | HeldMessage, HeldMessage[]>()
    for (const one of refs) {
      const line = byGroup.get(one.group ?? one) ?? []
      byGroup.set(one.group ?? one, line)
      line.push(one)
    }
    await Promise.all([...byGroup.values()].map((line) => returnInOrder(line)))
  }
  const remove = (one: HeldMessage): Promise<SendResult> =>
    settlements.remove(one).then((result) => removed(one, result))
  const removed = (one: HeldMessage, result: SendResult): SendResult => {
    letGo(one)
    if (one.group === undefined) return result
    if (result === 'settled') {
      const next = lines.next(one)
      if (next !== undefined) handOut(next)
      // It may be redelivered, so requeue the later messages of its group, which must not be handled before it.
    } else void returnAll(lines.leave(one))
    return result
  }
  const receiver = createReceiver({
    calls,
    url: () => url,
    room: () => prefetch - held.size,
    size: size.most,
    waitMs: () => Math.min(options.receiveWaitMs, expectsLastReceives() ? awaitedPollMs : Infinity),
    isHungry: () => held.size < maxInFlight,
    maxReceives: options.maxConcurrentReceives,
    onMessages(messages) {
      failures = 0
      const nowMs = clock.monotonic()
      const taken = messages.map((message) => hold(message, nowMs))
      sawLastReceive = taken.some(isLastReceive)
      if (subscription.ending.aborted && !isDraining) return returnAll(taken)
      // Enqueue all before delivering any: a message may be requeued synchronously, together with those behind it.
      const firsts = taken.filter((one) => lines.enter(one))
      // What arrives during a pause is held until its end, since a return counts as a receive.
      for (const one of firsts) handOut(one)
      return undefined
    },
    onFailure(error) {
      failures += 1
      lastFault = explained(readFault(error).code)
      logger.warn('receiving failed; trying again', { source, reason: lastFault })
      subscription.cancelled()
    },
  })

  /** Hands out the last receives that are buffered or on their way, and requeues all other unstarted messages. */
  const drain = async (): Promise<void> => {
    receiver.stop()
    isDraining = true
    for (const one of subscription.takeUnstarted()) handOut(one)
    if (expectsLastReceives()) await receiver.idle(closedSignal)
    while ([...held].some(isLastReceive)) await new Promise<void>((resolve) => (onLeft = resolve))
  }

  const subscription = createSubscription<HeldMessage>({
    request,
    onDelivery: setup.onDelivery,
    nativeReturnDelay: true,
    driver: {
      async attach(signal) {
        // A queue that can be looked up may still fail each receive.
        if (failures > 1)
          await sleep(
            clock,
            Math.min(longestPauseMs, backoffDelayMs(failures - 1, reconnect, random)),
            signal,
          )
        try {
          ;({ url } = await queues.find(source, { fresh: true }))
        } catch (error) {
          if (isLiteBusError(error)) throw error
          throw unavailable(
            `Could not look up the queue ${source}, because SQS cannot be used`,
            readFault(error),
            error,
          )
        }
        if (!signal.aborted) receiver.start()
      },
      lossReason: () => lastFault,
      drain: () =>
        expectsLastReceives() || (request.holdsMany !== true && [...held].some(isLastReceive))
          ? drain()
          : undefined,
      detach() {
        isDraining = false
        receiver.stop()
      },
      giveBack(refs) {
        void returnAll(refs.flatMap((one) => [one, ...lines.leave(one)]))
      },
      close() {
        receiver.stop()
        // Make revoked messages visible now, instead of waiting for their visibility timeout.
        const left = [...held].filter(({ isLeaving }) => !isLeaving)
        const returned = returnAll(left).finally(() => {
          heldCalls.close()
        })
        setup.afterwards(Promise.all([returned, receiver.idle(closedSignal)]))
      },
      isLost: (one) => !isHidden(one, clock),
      accept: remove,
      discard: remove,
      returnToQueue(one, { delayMs }) {
        size.returned(one, delayMs)
        return returnInOrder([one, ...lines.leave(one)], delayMs)
      },
    },
    reconnect,
    missingSourceGraceMs: options.missingSourceGraceMs,
    logger,
    clock,
    random,
  })
  await subscription.start()
  return subscription
}
