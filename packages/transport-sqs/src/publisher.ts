import { isLiteBusError, type Failure } from '@litebus/core'
import {
  publishFailures,
  publishInKeyOrder,
  publishRefusal,
  type OutboundMessage,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import type { SqsCalls } from './calls.ts'
import { sqsCapabilities } from './capabilities.ts'
import { explained, failureOf, isMissingQueue, readFault } from './errors.ts'
import { writeMessage, type WrittenMessage } from './headers.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { createPublishLane, type PublishLane, type QueuedPublish } from './publish-lane.ts'
import { isFifo, type QueueFacts, type Queues } from './queues.ts'
import { remember } from './remember.ts'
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
  readonly over: AbortSignal
}

/** A queue to publish to, or the outcome if its lookup failed. */
type Place = QueueFacts | { readonly refused: PublishOutcome }

/** Publishes in requests of up to ten messages, with at most one unconfirmed message of each ordering key. */
export function createSqsPublisher({
  options,
  calls,
  queues,
  isClosed,
  over: closed,
}: SqsPublisherSetup): TransportPublisher {
  const { clock, logger, random, maxBatchBytes, publishTimeoutMs } = options
  const lanes = new Map<string, PublishLane>()
  /** Why queues could not be found, which is logged once for each reason. */
  const unfound = new Map<string, string>()
  /** Ends each call that is under way. */
  const ends = new Set<(failure: Failure) => void>()
  closed.addEventListener('abort', () => {
    for (const end of ends) end(publishFailures.closed)
  })

  const laneOf = (name: string, { url }: QueueFacts): PublishLane => {
    const known = lanes.get(url)
    if (known !== undefined) return known
    const lane = createPublishLane({
      send: (entries) => calls.send(url, entries),
      onFault: (fault) => {
        if (isMissingQueue(fault)) queues.forget(name)
        logger.debug('a publishing request failed', { queue: name, kind: fault.kind, code: fault.code })
      },
      closed,
      maxBatchBytes,
      maxRequests: options.maxConcurrentPublishes,
      clock,
      random,
    })
    remember(lanes, url, lane)
    return lane
  }
  const placeOf = async (name: string): Promise<Place> => {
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
          reason: explained(code),
        })
      remember(unfound, name, code)
      if (kind === 'refused') return { refused: { status: 'rejected', failure: failureOf(code, 'queue') } }
      return { refused: { status: 'unavailable', failure: publishFailures.connectionLost } }
    }
  }
  const placesOf = async (messages: readonly OutboundMessage[]): Promise<ReadonlyMap<string, Place>> => {
    // JavaScript callers may pass any value.
    const names = new Set<unknown>(messages.map((message) => message.destination))
    const wanted = [...names].filter((name) => typeof name === 'string' && name !== '') as string[]
    return new Map(await Promise.all(wanted.map(async (name) => [name, await placeOf(name)] as const)))
  }
  // Rate-limited without `createBoundedLines`, whose timer would keep a publish-only process alive.
  let nextShareWarningMs = Number.NEGATIVE_INFINITY
  const shareOf = (message: OutboundMessage): string | undefined => {
    try {
      const share: unknown = options.fairShareOf(message)
      return typeof share === 'string' ? share : undefined
    } catch {
      const nowMs = options.clock.monotonic()
      if (nowMs < nextShareWarningMs) return undefined
      nextShareWarningMs = nowMs + 60_000
      logger.warn('fairShareOf threw; the message is published without a message group', {
        queue: message.destination,
      })
      return undefined
    }
  }
  const entryOf = (message: OutboundMessage, written: WrittenMessage): QueuedPublish['entry'] => {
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
      const unanswered = new Set<Outstanding>()
      let ended: Failure | undefined = isClosed() ? publishFailures.closed : undefined
      const over = Promise.withResolvers<undefined>()
      const end = (failure: Failure): void => {
        ended ??= failure
        over.resolve(undefined)
        for (const publish of unanswered)
          publish.settle({ status: publish.mayBeStored ? 'ambiguous' : 'unavailable', failure })
      }
      const cancel = (): void => {
        end(publishFailures.cancelled)
      }
      const timer = clock.schedule(publishTimeoutMs, () => {
        end(publishFailures.timeout)
      })
      ends.add(end)
      signal?.addEventListener('abort', cancel, { once: true })
      if (signal?.aborted === true) cancel()

      const send = (
        message: OutboundMessage,
        places: ReadonlyMap<string, Place>,
        answer: (outcome: PublishOutcome) => void,
      ): void => {
        const place = places.get(message.destination)
        const facts = place === undefined || 'refused' in place ? undefined : place
        const capabilities = sqsCapabilities(options, facts === undefined ? '' : message.destination, facts)
        let written: WrittenMessage | undefined
        const refusal = publishRefusal(message, capabilities, (valid) => {
          written = writeMessage(valid)
          return written?.bytes
        })
        if (refusal !== undefined) answer({ status: 'rejected', failure: refusal })
        else if (ended !== undefined) answer({ status: 'unavailable', failure: ended })
        else if (place === undefined || written === undefined)
          answer({ status: 'unavailable', failure: publishFailures.connectionLost })
        else if ('refused' in place) answer(place.refused)
        else {
          const publish = new Outstanding(entryOf(message, written), written.bytes, (outcome) => {
            unanswered.delete(publish)
            answer(outcome)
          })
          unanswered.add(publish)
          laneOf(message.destination, place).add(publish)
        }
      }
      try {
        const found = ended === undefined ? await Promise.race([placesOf(messages), over.promise]) : undefined
        const places = found ?? new Map<string, Place>()
        return await publishInKeyOrder(messages, (message, answer) => {
          send(message, places, answer)
        })
      } finally {
        timer.cancel()
        ends.delete(end)
        signal?.removeEventListener('abort', cancel)
      }
    },
  }
}

/** A class, because one is allocated per message. */
class Outstanding implements QueuedPublish {
  readonly entry: QueuedPublish['entry']
  readonly bytes: number
  mayBeStored = false
  isDone = false
  readonly #answer: (outcome: PublishOutcome) => void

  constructor(entry: QueuedPublish['entry'], bytes: number, answer: (outcome: PublishOutcome) => void) {
    this.entry = entry
    this.bytes = bytes
    this.#answer = answer
  }

  settle(outcome: PublishOutcome): void {
    if (this.isDone) return
    this.isDone = true
    this.#answer(outcome)
  }
}
