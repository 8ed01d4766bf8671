import { createSubscription, type ManagedSubscription, type Timer } from '@litebus/core/adapter'
import { attachFailure } from './attach-failure.ts'
import { declaredHoldMs } from './capabilities.ts'
import type { OpenConnection } from './connection.ts'
import { openConsumeChannel, type ConsumeChannel } from './consume-channel.ts'
import { readDelivery } from './delivery-facts.ts'
import { closedTransport, safeText } from './errors.ts'
import { createOrderCheck } from './order-check.ts'
import { createOrderedBuffer, needsOrderedBuffer, orderedPrefetch } from './ordered-buffer.ts'
import type { ServerClose } from './server-close.ts'
import { createSettlements } from './settlements.ts'
import { checkSource, createLimitCheck, tellOfClose, tellOfSource } from './source-check.ts'
import { createSpareRoom } from './spare-room.ts'
import type { Held, SubscriptionSetup } from './subscription-setup.ts'
import { isSingleActiveConsumer, keepsItsOrder, needsConsumer } from './topology/topology.ts'

/** Delayed requeues that may be held per `maxInFlight` slot. */
const waitingReturnsPerSlot = 8

const noBody = new Uint8Array()

/** Subscribes, and resubscribes after every connection loss, channel close and consumer cancel. */
export async function startAmqpSubscription(setup: SubscriptionSetup): Promise<ManagedSubscription<Held>> {
  const { options, connection, deadLetters, request } = setup
  const { clock, logger } = options
  const { source } = request
  const configured = options.topology.queues?.find(({ name }) => name === source)
  const declared = configured ?? options.services.queues.get(source)
  /**
   * With a single active consumer, the broker fails over as soon as the consumer is cancelled. To keep order, close the
   * channel instead, which ends the consumer and requeues its deliveries together. An undeclared queue may be of this
   * kind.
   */
  const keepsOrder = declared === undefined || isSingleActiveConsumer(declared)
  /** The broker would delete the queue if a pause cancelled its consumer. */
  const keepsQueue = declared !== undefined && needsConsumer(declared)
  const checkOrder = declared !== undefined && keepsItsOrder(declared) ? undefined : createOrderCheck(setup)
  const checkLimit = declared === undefined ? createLimitCheck(setup) : undefined
  const isBuffered = declared !== undefined && needsOrderedBuffer(request, declared)
  const prefetch = isBuffered ? orderedPrefetch(declared) : request.prefetch
  const buffer = isBuffered
    ? createOrderedBuffer(setup, declared, {
        subscription: () => subscription,
        replaces(past) {
          // A paused subscription does not attach again, so it would leave the queue without a consumer.
          if (!keepsQueue || subscription.state !== 'paused' || open === undefined) return false
          void replaceChannel(open, past)
          return true
        },
      })
    : undefined
  let open: OpenConnection | undefined
  let channel: ConsumeChannel | undefined
  /** The broker cancelled the consumers of the current channel. */
  let cancelled = false
  let pausedHold: Timer | undefined

  const isOver = (): boolean => subscription.ending.aborted
  const release = (held: readonly Held[]): void => {
    for (const { channel: on, message } of held) void on.settle(message, 'release')
  }

  const onCancelled = (on: ConsumeChannel): void => {
    // The broker cancels every consumer of the queue: react only once per channel.
    if (on !== channel || cancelled) return
    cancelled = true
    logger.warn('the broker cancelled a consumer; resubscribing', { source })
    subscription.cancelled()
  }
  const onEnd = (on: ConsumeChannel, close: ServerClose | undefined): void => {
    buffer?.ended(on)
    if (channel !== on) return
    channel = undefined
    const revoked = subscription.lost()
    if (close !== undefined) tellOfClose(logger, close, { source, revoked })
  }
  const createChannel = (on: OpenConnection): Promise<ConsumeChannel> =>
    openConsumeChannel(on, clock, {
      recorded: request.recorded,
      // The other half of the time limit is left for the close itself.
      applyWaitMs: declared?.kind === 'classic' ? undefined : options.closeTimeoutMs / 2,
      onMessage(channel, message) {
        if (channel.isRetiring) return
        checkOrder?.(message)
        // The client needs only the delivery tag to settle.
        const kept = request.scans ? { fields: message.fields, content: noBody, properties: {} } : message
        const facts = readDelivery(message, source, declared?.kind)
        checkLimit?.(facts)
        const held = { channel, message: kept }
        if (buffer === undefined) subscription.add(held, facts)
        else buffer.add(held, facts)
      },
      onCancelled,
      onEnd,
    })
  const openChannel = async (on: OpenConnection): Promise<ConsumeChannel> => {
    channel = await createChannel(on)
    cancelled = false
    return channel
  }
  /** After a cancel, a queue that still exists has requeued all deliveries, so those held here are revoked. */
  const dropCancelledChannel = async (): Promise<void> => {
    const on = channel
    channel = undefined
    subscription.revoke()
    await on?.close()
  }

  const attach = async (signal: AbortSignal): Promise<void> => {
    // Capture the connection: the next attempt may replace `open`.
    const on = open
    if (on === undefined) return
    const harm = setup.topology.harmOf(source)
    if (harm !== undefined) throw harm
    await setup.topology.restore(on.driver, source)
    await checkSource(on, source, { declared: configured, mode: options.topology.mode })
    if (declared !== undefined) await setup.topology.declareWaysTo(on.driver, source)
    await deadLetters.look(on.driver, declared)
    if (signal.aborted) return
    if (cancelled) await dropCancelledChannel()
    const receiving = channel?.open === true ? channel : await openChannel(on)
    try {
      if (receiving.consumers === 0) await receiving.consume(source, prefetch)
    } catch (error) {
      // Later calls on this channel would block behind the unanswered one, and the consumer may exist after all.
      await receiving.close()
      throw error
    }
  }

  /**
   * Returns all deliveries together. The old channel closes only once a new consumer stands by, since the broker would
   * delete a queue without one.
   */
  const replaceChannel = async (on: OpenConnection, past: ConsumeChannel): Promise<void> => {
    let unused: ConsumeChannel | undefined
    try {
      unused = await createChannel(on)
      const isStandingBy = await unused.consume(source, prefetch)
      if (!isStandingBy || channel !== past || isOver() || subscription.state !== 'paused') return
      ;[channel, unused] = [unused, past]
      subscription.revoke()
    } catch (error) {
      logger.warn('a paused consumer could not return its deliveries; trying again later', {
        source,
        reason: safeText(error),
      })
    } finally {
      await unused?.close()
    }
  }
  /** Limits the hold during a pause: a consumer timeout would close the channel and raise all its delivery counts. */
  const holdWhilePaused = (): void => {
    pausedHold = clock.schedule(Math.min(options.pausedHoldMs, declaredHoldMs(declared)), () => {
      if (isOver()) return
      if (keepsOrder && !keepsQueue) {
        void channel?.close()
        return
      }
      if (!keepsOrder) release(subscription.takeUnstarted())
      else if (open !== undefined && channel !== undefined) void replaceChannel(open, channel)
      // A consumer stays attached, so the messages are redelivered at once: restart the timer.
      if (keepsQueue) holdWhilePaused()
    })
  }

  const subscription: ManagedSubscription<Held> = createSubscription<Held>({
    request,
    onDelivery: setup.onDelivery,
    driver: {
      async connect(signal) {
        open = await connection.next(signal)
        if (open === undefined) throw closedTransport()
        return open.lost
      },
      attach,
      detach: () => channel?.cancel(),
      close: () => channel?.close(),
      giveBack(held) {
        // On an ordered queue, closing the channel requeues these together with the in-flight deliveries.
        if (!keepsOrder) release(held)
      },
      explain: (error) => attachFailure(source, error),
      onState(state) {
        pausedHold?.cancel()
        if (state === 'paused') holdWhilePaused()
      },
      ...createSettlements({ ...setup, declared, keepsOrder, buffer, isOver }),
    },
    // On an ordered queue a delayed requeue keeps its slot, since later messages must wait for it.
    maxWaitingReturns: keepsOrder ? 0 : waitingReturnsPerSlot * request.maxInFlight,
    onWaitingReturns: () => {
      makeRoom()
    },
    keepsAttachedWhilePaused: keepsOrder || keepsQueue,
    keepsAttachedWhileStopping: keepsOrder,
    reconnect: options.reconnect,
    missingSourceGraceMs: options.missingSourceGraceMs,
    answerTimeoutMs: options.closeTimeoutMs,
    logger,
    clock,
    random: options.random,
  })
  const makeRoom = createSpareRoom({
    source,
    prefetch,
    waiting: () => subscription.waitingReturns,
    consuming: () => (channel !== undefined && channel.consumers > 0 ? channel : undefined),
  })

  await connection.ready()
  await subscription.start()
  tellOfSource(setup, declared)
  return subscription
}
