import { isLiteBusError } from '@litebus/core'
import {
  createLogThrottle,
  createPublishCall,
  PendingPublish,
  publishFailures,
  publishInKeyOrder,
  publishRefusal,
  type OutboundMessage,
  type PublishCall,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import { setBounded } from './bounded-map.ts'
import type { SqsCalls } from './calls.ts'
import { sqsCapabilities } from './capabilities.ts'
import { explained, failureOf, isAccess, isMissingQueue, readFault } from './errors.ts'
import { writeMessage, type WrittenMessage } from './headers.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { createPublishBatcher, type PublishBatcher, type PublishEntry } from './publish-batcher.ts'
import { isFifo, type QueueFacts, type Queues } from './queues.ts'
import { isTopic, topicLimits } from './sns-calls.ts'
import { groupFor, idFor } from './text.ts'

/** Dependencies of a publisher. */
export interface SqsPublisherSetup {
  /** Options of the transport. */
  readonly options: ResolvedSqsOptions
  /** The SQS requests. */
  readonly calls: SqsCalls
  /** Queue lookup and cache. */
  readonly queues: Queues
  /** True once the transport was closed. */
  readonly isClosed: () => boolean
  /** Aborts at the end of a close: nothing is sent after that. */
  readonly closedSignal: AbortSignal
}

/** A queue to publish to, or the outcome if its lookup failed. */
type QueueLookup = QueueFacts | { readonly refused: PublishOutcome }

/** Publishes in requests of up to ten messages, with at most one unconfirmed message of each ordering key. */
export function createSqsPublisher({
  options,
  calls,
  queues,
  isClosed,
  closedSignal: closed,
}: SqsPublisherSetup): TransportPublisher {
  const { clock, logger, random, publishTimeoutMs } = options
  const batchers = new Map<string, PublishBatcher>()
  /** Why queues could not be found, which is logged once for each reason. */
  const unfound = new Map<string, string>()
  const activeCalls = new Set<PublishCall<PendingPublish>>()
  closed.addEventListener('abort', () => {
    for (const call of activeCalls) call.end(publishFailures.closed)
  })

  const batcherOf = (name: string, { url }: QueueFacts): PublishBatcher => {
    const known = batchers.get(url)
    if (known !== undefined) return known
    const batcher = createPublishBatcher({
      send: (entries) => (isTopic(name) ? calls.sns.publish(url, entries) : calls.send(url, entries)),
      onFault: (fault) => {
        if (isMissingQueue(fault)) queues.forget(name)
        const { kind, code, isInClient = false } = fault
        // The outcome is the same for credentials, permissions and encryption keys.
        const level = (isInClient || isAccess(code)) && throttle(code) > 0 ? 'warn' : 'debug'
        logger[level]('a publishing request failed', { queue: name, kind, code, reason: explained(code) })
      },
      closed,
      // A larger message goes alone.
      maxBatchBytes: Math.min(options.maxBatchBytes, isTopic(name) ? topicLimits.maxBytes : Infinity),
      maxRequests: options.maxConcurrentPublishes,
      clock,
      random,
    })
    setBounded(batchers, url, batcher)
    return batcher
  }
  const placeOf = async (name: string): Promise<QueueLookup> => {
    try {
      const facts = await queues.find(name)
      unfound.delete(name)
      return facts
    } catch (error) {
      if (isLiteBusError(error, 'TOPOLOGY_MISMATCH'))
        return { refused: { status: 'rejected', failure: publishFailures.destinationMissing } }
      const { kind, code } = readFault(error)
      if (unfound.get(name) !== code)
        logger.warn('nothing can be published: the queue lookup failed', {
          queue: name,
          reason: isLiteBusError(error) ? error.message : explained(code),
        })
      setBounded(unfound, name, code)
      if (kind === 'refused') return { refused: { status: 'rejected', failure: failureOf(code, 'queue') } }
      return { refused: { status: 'unavailable', failure: publishFailures.connectionLost } }
    }
  }
  const placesOf = async (
    messages: readonly OutboundMessage[],
  ): Promise<ReadonlyMap<string, QueueLookup>> => {
    // JavaScript callers may pass any value.
    const names = new Set<unknown>(messages.map((message) => message.destination))
    const wanted = [...names].filter((name) => typeof name === 'string' && name !== '') as string[]
    return new Map(await Promise.all(wanted.map(async (name) => [name, await placeOf(name)] as const)))
  }
  const throttle = createLogThrottle(clock, 60_000)
  const shareOf = (message: OutboundMessage): string | undefined => {
    try {
      const share: unknown = options.fairShareOf(message)
      return typeof share === 'string' ? share : undefined
    } catch {
      const count = throttle()
      if (count === 0) return undefined
      logger.warn('fairShareOf threw; the message is published without a message group', {
        queue: message.destination,
        count,
      })
      return undefined
    }
  }
  const entryOf = (message: OutboundMessage, written: WrittenMessage): PublishEntry => {
    const { destination, messageId, orderingKey, deduplicationId = messageId, delayMs = 0 } = message
    const { body, attributes } = written
    const entry = { MessageBody: body, MessageAttributes: attributes }
    if (isFifo(destination)) {
      return {
        ...entry,
        MessageGroupId: groupFor(orderingKey, messageId),
        MessageDeduplicationId: idFor(deduplicationId),
      }
    }
    const share = shareOf(message)
    return {
      ...entry,
      ...(share === undefined || share === '' ? {} : { MessageGroupId: idFor(share) }),
      ...(delayMs > 0 ? { DelaySeconds: Math.ceil(delayMs / 1000) } : {}),
    }
  }

  return {
    async publish(given, { signal } = {}) {
      // Copy the array, since the caller may reuse it.
      const messages = [...given]
      using call = createPublishCall({ clock, timeoutMs: publishTimeoutMs, signal })
      if (isClosed()) call.end(publishFailures.closed)
      activeCalls.add(call)

      const send = (
        message: OutboundMessage,
        places: ReadonlyMap<string, QueueLookup>,
        answer: (outcome: PublishOutcome) => void,
      ): void => {
        const place = places.get(message.destination)
        const facts = place === undefined || 'refused' in place ? undefined : place
        const capabilities = sqsCapabilities(options, facts === undefined ? '' : message.destination, facts)
        let written: WrittenMessage | undefined
        const refusal = publishRefusal(message, capabilities, (valid) => {
          written = writeMessage(valid, isTopic(valid.destination) ? topicLimits.maxAttributes : undefined)
          return written?.bytes
        })
        if (refusal !== undefined) answer({ status: 'rejected', failure: refusal })
        else if (place === undefined || written === undefined)
          answer({ status: 'unavailable', failure: call.ended ?? publishFailures.connectionLost })
        else if ('refused' in place) answer(place.refused)
        else {
          const publish = new PendingPublish(
            { entry: entryOf(message, written), bytes: written.bytes },
            answer,
          )
          if (call.admit(publish)) batcherOf(message.destination, place).add(publish)
        }
      }
      try {
        const places = (await call.unlessEnded(() => placesOf(messages))) ?? new Map<string, QueueLookup>()
        return await publishInKeyOrder(messages, (message, answer) => {
          send(message, places, answer)
        })
      } finally {
        activeCalls.delete(call)
      }
    },
  }
}
