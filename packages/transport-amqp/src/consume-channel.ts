import { nextTick } from 'node:process'
import type { Clock } from '@litebus/core'
import { withTimeoutOr, type SendResult } from '@litebus/core/adapter'
import type { OpenConnection } from './connection.ts'
import type { AmqpDriverMessage } from './driver.ts'
import { createFlush } from './flush.ts'
import { closeQuietly } from './scratch-channel.ts'
import { readServerClose, type ServerClose } from './server-close.ts'
import { createSettledTags } from './settled-tags.ts'

/**
 * How a delivery is settled. `requeue` is for a failed attempt, and `release` for a delivery that no handler has started.
 * Since RabbitMQ 4.3, a `release` does not count towards the delivery limit of a quorum queue. A closed channel still does.
 */
type ChannelSettlement = 'ack' | 'requeue' | 'release' | 'discard'

/** One generation of a consuming channel; its delivery tags are valid only on it. */
export interface ConsumeChannel {
  /** False once it closed. */
  readonly open: boolean
  /** True once it is about to close, which requeues whatever it delivers from now on. */
  readonly isRetiring: boolean
  /** Number of consumers on the channel. */
  readonly consumers: number
  /** Starts a consumer; false if all consumers were cancelled while it was starting. */
  consume(source: string, prefetch: number): Promise<boolean>
  /** Ends all consumers; deliveries stay valid. */
  cancel(): Promise<void>
  /** Cancels the most recently started consumer. */
  cancelSpare(): Promise<void>
  /** Sends a settlement; `settled` once its frame has left on the open channel. */
  settle(message: AmqpDriverMessage, how: ChannelSettlement): Promise<SendResult>
  /** Resolves when the broker has received everything that was sent before. */
  roundTrip(): Promise<unknown>
  /** Ends the channel at once, without waiting for the broker to confirm the close. */
  abandon(): void
  /** Closes the channel as soon as `held` returns 0, and at the latest after `waitMs`. */
  retire(held: () => number, waitMs: number): void
  /** Closes the channel once the queue has its settlements; the broker redelivers its unsettled messages. */
  close(): Promise<void>
}

/** Acknowledgements batched until the next tick. */
interface GatheredAcks {
  readonly byTag: Map<number, AmqpDriverMessage>
  readonly sent: Promise<SentAcks>
}

/** Result of a batch of acknowledgements; those in `unsent` never left this process. */
interface SentAcks {
  readonly unsent: ReadonlySet<AmqpDriverMessage>
  readonly result: SendResult
}

/** Callbacks of a consuming channel. */
interface ConsumeEvents {
  /** A delivery. */
  readonly onMessage: (channel: ConsumeChannel, message: AmqpDriverMessage) => void
  /** The broker cancelled the consumer; the channel and its deliveries stay valid. */
  readonly onCancelled: (channel: ConsumeChannel) => void
  /** The channel closed; `close` is the broker's reason, if the broker closed it. */
  readonly onEnd: (channel: ConsumeChannel, close: ServerClose | undefined) => void
}

/** What a consuming channel is opened with. */
interface ConsumeChannelSetup extends ConsumeEvents {
  /** The subscriber records telemetry for its deliveries, so client instrumentation is bypassed. */
  readonly recorded: boolean | undefined
  /** How long a close waits for the queue to apply the settlements. Undefined for a classic queue, which loses none. */
  readonly applyWaitMs: number | undefined
}

/*
 * The broker's channel passes each settlement to a quorum queue as a command. While 32 commands are unanswered, it keeps further
 * ones in a buffer, which it drops when it closes (`settle` and `close` in `rabbit_fifo_client.erl` of rabbitmq-server). The queue
 * would then deliver acknowledged messages again. So a channel that may have such a buffer first waits for an answer of the queue
 * itself, which comes after the answers to all earlier commands. Only the start and the end of a consumer have such an answer.
 *
 * Ending a consumer of an ordered queue would activate the next one too early, so the channel starts one more. On an ordered queue,
 * that one only stands by. On another queue, it takes at most one message, which returns with the channel like a prefetched one.
 */
const mostUnconfirmed = 8

/** How often a retiring channel counts the held deliveries. */
const settleCheckMs = 10

/** Opens a channel to consume on. */
export async function openConsumeChannel(
  connection: OpenConnection,
  clock: Clock,
  { recorded, applyWaitMs, ...events }: ConsumeChannelSetup,
): Promise<ConsumeChannel> {
  const driver = await connection.driver.createChannel({ recorded })
  const flush = createFlush(connection, clock)
  const settled = createSettledTags()
  let gathering: GatheredAcks | undefined
  let open = true
  let isRetiring = false
  let consumerTags: readonly string[] = []
  /** Counts cancellations of all consumers, so that a consumer starting during one is cancelled too. */
  let cancels = 0
  let lastPrefetch = 0
  let lastSource = ''
  /** The settlements that were sent since the queue has last answered a cancel. */
  let unconfirmed = 0
  let closing: Promise<void> | undefined

  const end = (close: ServerClose | undefined): void => {
    if (!open) return
    open = false
    events.onEnd(channel, close)
  }
  driver.on('error', (error: Error) => {
    end(readServerClose(error))
  })
  driver.on('close', () => {
    end(undefined)
  })

  /** The client expects its own message object, and reads the delivery tag from it. */
  const send = (how: ChannelSettlement | 'ackUpTo', message: AmqpDriverMessage): boolean => {
    if (!open) return false
    try {
      if (how === 'ack' || how === 'ackUpTo') driver.ack(message as never, how === 'ackUpTo')
      else if (how === 'requeue' && driver.reject !== undefined) driver.reject(message as never, true)
      else driver.nack(message as never, false, how !== 'discard')
      unconfirmed += 1
      return true
    } catch {
      return false
    }
  }
  const afterFlush = async (): Promise<SendResult> =>
    (await flush.done()) && channel.open ? 'settled' : 'unknown'

  const refuse = async (
    message: AmqpDriverMessage,
    how: Exclude<ChannelSettlement, 'ack'>,
  ): Promise<SendResult> => {
    if (!send(how, message)) return 'notSent'
    settled.add(message.fields.deliveryTag)
    return afterFlush()
  }
  /** Batches acknowledgements and sends them together on the next tick. */
  const acknowledge = async (message: AmqpDriverMessage): Promise<SendResult> => {
    gathering ??= gather()
    const { byTag, sent } = gathering
    byTag.set(message.fields.deliveryTag, message)
    const { unsent, result } = await sent
    return unsent.has(message) ? 'notSent' : result
  }
  const gather = (): GatheredAcks => {
    const byTag = new Map<number, AmqpDriverMessage>()
    const { promise: sent, resolve } = Promise.withResolvers<SentAcks>()
    nextTick(() => {
      gathering = undefined
      const unsent = sendAcks(byTag)
      void afterFlush().then((result) => {
        resolve({ unsent, result })
      })
    })
    return { byTag, sent }
  }
  const sendAcks = (byTag: ReadonlyMap<number, AmqpDriverMessage>): ReadonlySet<AmqpDriverMessage> => {
    const { upTo, alone } = settled.acknowledge(byTag)
    if (upTo !== undefined && !send('ackUpTo', upTo)) return new Set(byTag.values())
    return new Set(alone.filter((message) => !send('ack', message)))
  }

  const awaitQueue = async (): Promise<void> => {
    await driver.prefetch(1)
    await driver.consume(lastSource, () => undefined, {})
  }
  const close = async (): Promise<void> => {
    isRetiring = true
    if (open && applyWaitMs !== undefined && unconfirmed > mostUnconfirmed)
      await withTimeoutOr(awaitQueue(), { clock, limitMs: applyWaitMs }, undefined).catch(() => undefined)
    await closeQuietly(driver)
    // Abandon the channel even if the close was not answered; the next channel replaces it.
    end(undefined)
  }

  const channel: ConsumeChannel = {
    get open() {
      return open
    },
    get isRetiring() {
      return isRetiring
    },
    get consumers() {
      return consumerTags.length
    },
    async consume(source, prefetch) {
      const cancelsBefore = cancels
      lastPrefetch = prefetch
      lastSource = source
      await driver.prefetch(prefetch)
      const { consumerTag } = await driver.consume(
        source,
        (message) => {
          if (message !== null) {
            events.onMessage(channel, message)
            return
          }
          consumerTags = []
          cancels += 1
          // A further consumer could now become the active one, and take a message out of its order.
          unconfirmed = Number.NEGATIVE_INFINITY
          events.onCancelled(channel)
        },
        {},
      )
      if (cancels === cancelsBefore) {
        consumerTags = [...consumerTags, consumerTag]
        return true
      }
      await driver.cancel(consumerTag)
      return false
    },
    async cancel() {
      const tags = consumerTags
      consumerTags = []
      cancels += 1
      const earlier = Math.max(0, unconfirmed)
      await Promise.all(tags.map((tag) => driver.cancel(tag)))
      if (tags.length > 0) unconfirmed -= earlier
    },
    async cancelSpare() {
      const tag = consumerTags.at(-1)
      consumerTags = consumerTags.slice(0, -1)
      if (tag !== undefined) await driver.cancel(tag)
    },
    settle: (message, how) => (how === 'ack' ? acknowledge(message) : refuse(message, how)),
    // Repeating the prefetch changes nothing, and needs no permission.
    roundTrip: () => driver.prefetch(lastPrefetch),
    abandon() {
      isRetiring = true
      if (open) void closeQuietly(driver)
      end(undefined)
    },
    retire(held, waitMs) {
      if (isRetiring) return
      isRetiring = true
      const deadline = clock.monotonic() + waitMs
      const closeWhenSettled = (): void => {
        if (!open) return
        if (held() > 0 && clock.monotonic() < deadline) clock.schedule(settleCheckMs, closeWhenSettled)
        else void channel.close()
      }
      clock.schedule(settleCheckMs, closeWhenSettled)
    },
    close: () => (closing ??= close()),
  }
  return channel
}
