import { isLiteBusError, type Clock, type Failure, type Logger } from '@litebus/core'
import {
  publishFailures,
  type OutboundMessage,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import type { DescribedPartition, KafkaDriver } from '../driver.ts'
import { safeText } from '../errors.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { createProducers } from './producers.ts'
import { createRecordPreparation, placeRecord, type PreparedRecord } from './produced-record.ts'
import { createPublishCall, type PublishCall } from './publish-call.ts'
import { createPublishLane, type PublishLane } from './publish-lane.ts'
import { failureOf } from './refusals.ts'
import type { Topics } from './topics.ts'

/** A publisher that its transport can close. */
export interface KafkaPublisher extends TransportPublisher {
  /** Refuses new publishes, waits for pending ones, and closes its producers. */
  close(): Promise<void>
}

/** Partitions of a topic, or why nothing can be sent to it. */
type Place =
  | { readonly partitions: readonly DescribedPartition[]; readonly lanes: Map<number, PublishLane> }
  | { readonly refused: PublishOutcome }

/** What is known about one message of a call before it is sent. */
interface Prepared {
  readonly slot: number
  readonly prepared: PreparedRecord | undefined
  readonly place: Place | undefined
}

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
  const lanes = new Map<string, Map<number, PublishLane>>()
  /** Topics whose metadata lookup failed, so that the failure is logged only once. */
  const unknown = new Set<string>()
  const trouble = createRepeatedTrouble(logger, clock)
  let closed = false
  let withoutKey = 0

  const lanesOf = (topic: string): Map<number, PublishLane> => {
    const known = lanes.get(topic) ?? new Map<number, PublishLane>()
    lanes.set(topic, known)
    return known
  }
  const openLane = (topic: string): PublishLane =>
    createPublishLane({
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
        const reason = safeText(error, options)
        trouble('writes failed; the producer is replaced after each failure', { topic, reason })
      },
      maxPartitionBytes: options.maxMessageBytes,
      maxRequestBytes,
      maxMessages: options.maxBatchMessages,
    })

  const placeOf = async (topic: string): Promise<Place> => {
    if (closed) return { refused: unavailable(publishFailures.closed) }
    try {
      const partitions = await topics.partitionsOf(topic)
      unknown.delete(topic)
      if (partitions === undefined || partitions.length === 0)
        return { refused: { status: 'rejected', failure: publishFailures.destinationMissing } }
      return { partitions, lanes: lanesOf(topic) }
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

  const placesOf = async (names: ReadonlySet<string>): Promise<ReadonlyMap<string, Place>> =>
    new Map(
      await Promise.all(
        [...names].map(async (topic): Promise<[string, Place]> => [topic, await placeOf(topic)]),
      ),
    )

  const send = (call: PublishCall, message: OutboundMessage, { slot, prepared, place }: Prepared): void => {
    if (prepared === undefined || 'refused' in prepared) {
      call.refuse(message, slot, prepared?.refused ?? unavailable(publishFailures.connectionLost))
      return
    }
    if (place === undefined || 'refused' in place) {
      call.refuse(message, slot, place?.refused ?? unavailable(publishFailures.connectionLost))
      return
    }
    const { key, value, headers, bytes } = prepared.parts
    const { partition, leader } = placeRecord(key, place.partitions, withoutKey)
    if (key === null) withoutKey += 1
    const record = { partition, key, value, headers }
    const publish = call.outstanding(message, slot, { record, bytes })
    if (publish === undefined) return
    let lane = place.lanes.get(leader)
    if (lane === undefined) {
      lane = openLane(message.destination)
      place.lanes.set(leader, lane)
    }
    lane.add(publish)
  }

  return {
    async publish(given, { signal } = {}) {
      // Copy the array, since the caller may reuse it.
      const messages = [...given]
      using call = createPublishCall({
        messageCount: messages.length,
        clock,
        timeoutMs: options.publishTimeoutMs,
        signal,
      })
      const prepared = messages.map(prepareRecord)
      const names = new Set<string>()
      prepared.forEach((one, slot) => {
        const destination = messages[slot]?.destination
        if ('parts' in one && destination !== undefined) names.add(destination)
      })
      const places = await call.unlessEnded(() => placesOf(names))
      messages.forEach((message, slot) => {
        send(call, message, { slot, prepared: prepared[slot], place: places?.get(message.destination) })
      })
      return await call.outcomes
    },
    async close() {
      closed = true
      await Promise.all(
        [...lanes.values()].flatMap((ofTopic) => [...ofTopic.values()].map((lane) => lane.idle())),
      )
      await producers.close()
    },
  }
}

function unavailable(failure: Failure): PublishOutcome {
  return { status: 'unavailable', failure }
}

/** Logs a recurring warning at most once a minute per topic, with its count. */
type RepeatedTrouble = (text: string, fields: { readonly topic: string; readonly reason: string }) => void

const repeatMs = 60_000

/** Creates the rate-limited logger. */
function createRepeatedTrouble(logger: Logger, clock: Clock): RepeatedTrouble {
  const known = new Map<string, { loggedAt: number; times: number }>()
  return (text, fields) => {
    const now = clock.monotonic()
    const name = JSON.stringify([text, fields.topic])
    const trouble = known.get(name) ?? { loggedAt: Number.NEGATIVE_INFINITY, times: 0 }
    known.set(name, trouble)
    trouble.times += 1
    if (now - trouble.loggedAt < repeatMs) return
    logger.warn(text, { ...fields, times: trouble.times })
    trouble.loggedAt = now
    trouble.times = 0
  }
}
