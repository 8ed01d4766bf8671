import { isLiteBusError, type Failure } from '@litebus/core'
import {
  collectOutcomes,
  createLogThrottle,
  createPublishCall,
  publishFailures,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import { WriteFailures, type DescribedPartition, type KafkaDriver } from '../driver.ts'
import { safeText } from '../errors.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { chainOf, OutstandingPublish, type KeyChain } from './key-chains.ts'
import { createProducers, ProducerUnavailable } from './producers.ts'
import { createRecordPreparation, placeRecord } from './produced-record.ts'
import { createPublishBatcher, type PublishBatcher } from './publish-batcher.ts'
import { failureOf } from './refusals.ts'
import type { Topics } from './topics.ts'

/** A publisher that its transport can close. */
export interface KafkaPublisher extends TransportPublisher {
  /** Refuses new publishes, waits for pending ones, and closes its producers. */
  close(): Promise<void>
}

/** Partitions of a topic, or why nothing can be sent to it. */
type TopicLookup =
  | { readonly partitions: readonly DescribedPartition[]; readonly batchers: Map<number, PublishBatcher> }
  | { readonly refused: PublishOutcome }

/** A broker closes the connection on a request of more than `socket.request.max.bytes`, which is 100 MiB by default. */
const maxRequestBytes = 64 * 1024 * 1024

/** Creates a publisher with one request in flight per topic and leader; messages that arrive meanwhile are batched. */
export function createKafkaPublisher(
  options: ResolvedKafkaOptions,
  driver: KafkaDriver,
  topics: Topics,
): KafkaPublisher {
  const { clock, logger } = options
  const producers = createProducers(driver, { clock, writeTimeoutMs: options.publishTimeoutMs })
  const prepareRecord = createRecordPreparation(options)
  /** By topic, then by leader. */
  const batchers = new Map<string, Map<number, PublishBatcher>>()
  /** Topics whose metadata lookup failed, so that the failure is logged only once. */
  const unknown = new Set<string>()
  const throttle = createLogThrottle(clock, 60_000)
  let closed = false
  let withoutKey = 0

  const batchersOf = (topic: string): Map<number, PublishBatcher> => {
    const known = batchers.get(topic) ?? new Map<number, PublishBatcher>()
    batchers.set(topic, known)
    return known
  }
  const openBatcher = (topic: string): PublishBatcher =>
    createPublishBatcher({
      write: (records) => {
        const partitions = new Set(records.map(({ partition }) => partition))
        const places = new Set([...partitions].map((partition) => JSON.stringify([topic, partition])))
        return producers.write(places, (producer, giveUp) =>
          producer.write(topic, records, () => {
            // Even if the retry succeeds: a request of the earlier attempt may fail later and roll back a sequence
            // number.
            giveUp()
            topics.forget(topic)
          }),
        )
      },
      refusalOf: (error) => driver.refusalOf(error),
      onFailure: (error) => {
        topics.forget(topic)
        const count = throttle(topic)
        if (count === 0) return
        const cause =
          error instanceof ProducerUnavailable || error instanceof WriteFailures
            ? (error.cause ?? error)
            : error
        const fields = { topic, reason: safeText(cause, options), count, times: count }
        logger.warn('writes failed; the producer is replaced after each failure', fields)
      },
      maxPartitionBytes: options.maxMessageBytes,
      maxRequestBytes,
      maxMessages: options.maxBatchMessages,
    })

  const placeOf = async (topic: string): Promise<TopicLookup> => {
    if (closed) return { refused: unavailable(publishFailures.closed) }
    try {
      const partitions = await topics.partitionsOf(topic)
      unknown.delete(topic)
      if (partitions === undefined || partitions.length === 0)
        return { refused: { status: 'rejected', failure: publishFailures.destinationMissing } }
      return { partitions, batchers: batchersOf(topic) }
    } catch (error) {
      if (!unknown.has(topic)) {
        logger.warn('nothing can be published: the partition lookup for a topic failed', {
          topic,
          reason: safeText(error, options),
        })
        unknown.add(topic)
      }
      const refusal = driver.refusalOf(error)
      if (refusal !== undefined) return { refused: { status: 'rejected', failure: failureOf(refusal) } }
      const isClosed = isLiteBusError(error, 'TRANSPORT_CLOSED')
      return { refused: unavailable(isClosed ? publishFailures.closed : publishFailures.connectionLost) }
    }
  }

  const placesOf = async (names: ReadonlySet<string>): Promise<ReadonlyMap<string, TopicLookup>> =>
    new Map(
      await Promise.all(
        [...names].map(async (topic): Promise<[string, TopicLookup]> => [topic, await placeOf(topic)]),
      ),
    )

  return {
    async publish(given, { signal } = {}) {
      // Copy the array, since the caller may reuse it.
      const messages = [...given]
      using call = createPublishCall({ clock, timeoutMs: options.publishTimeoutMs, signal })
      const prepared = messages.map(prepareRecord)
      const names = new Set<string>()
      prepared.forEach((one, index) => {
        const destination = messages[index]?.destination
        if ('parts' in one && destination !== undefined) names.add(destination)
      })
      const places = await call.unlessEnded(() => placesOf(names))
      const notFound = { refused: unavailable(call.ended ?? publishFailures.connectionLost) }
      const chains = new Map<string, KeyChain>()
      return await collectOutcomes(messages, (message, answer, index) => {
        const chain = chainOf(chains, message)
        const record = prepared[index] ?? notFound
        const place = places?.get(message.destination) ?? notFound
        if (chain?.closed === true) answer(unavailable(call.ended ?? publishFailures.orderHeld))
        else if ('refused' in record) answer(record.refused)
        else if ('refused' in place) answer(place.refused)
        else {
          const { key, value, headers, bytes } = record.parts
          const { partition, leader } = placeRecord(key, place.partitions, withoutKey)
          if (key === null) withoutKey += 1
          const publish = new OutstandingPublish({ partition, key, value, headers }, answer, { bytes, chain })
          if (!place.batchers.has(leader)) place.batchers.set(leader, openBatcher(message.destination))
          if (call.admit(publish)) place.batchers.get(leader)?.add(publish)
          return
        }
        if (chain !== undefined) chain.closed = true
      })
    },
    async close() {
      closed = true
      await Promise.all(
        [...batchers.values()].flatMap((ofTopic) => [...ofTopic.values()].map((batcher) => batcher.idle())),
      )
      await producers.close()
    },
  }
}

function unavailable(failure: Failure): PublishOutcome {
  return { status: 'unavailable', failure }
}
