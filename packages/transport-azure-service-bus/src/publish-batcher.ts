import type { ServiceBusMessage, ServiceBusMessageBatch, ServiceBusSender } from '@azure/service-bus'
import {
  publishFailures,
  sleep,
  untilAborted,
  type OutboundMessage,
  type PendingPublish,
  type PublishOutcome,
} from '@litebus/core/adapter'
import { maxBatchBytes, maxBatchMessages } from './capabilities.ts'
import type { ClientGeneration, ServiceBusConnection } from './connection.ts'
import { busyDelaysMs, codeOf, isRefusal, mayBeAboutMessage, outcomeOf } from './errors.ts'
import { destinationEntityOf, type ResolvedServiceBusOptions } from './options.ts'
import { writeMessage } from './outbound-message.ts'
import { spreadSession } from './session-ids.ts'

type OutstandingPublish = PendingPublish<OutboundMessage>

/** Publishes to one entity, one batch at a time per partition key; messages added meanwhile go into the next batch. */
export interface PublishBatcher {
  /** Sends it with the next batch that has room. */
  add(publish: OutstandingPublish): void
  /** Whether nothing waits and nothing is being sent. */
  isIdle(): boolean
  /** Closes the sender's link. */
  closeSender(): void
}

/** Concurrent sends to a partitioned entity, each with its own partition key. */
const maxParallelSends = 16

const confirmed: PublishOutcome = Object.freeze({ status: 'confirmed' })

/** A sender with the client that it belongs to. */
interface OpenedSender {
  readonly generation: ClientGeneration
  readonly sender: ServiceBusSender
}

/** An empty batcher. */
export function createPublishBatcher(
  path: string,
  options: ResolvedServiceBusOptions,
  connection: ServiceBusConnection,
): PublishBatcher {
  const entity = destinationEntityOf(options, path)
  let queue: OutstandingPublish[] = []
  let running = false
  let opened: OpenedSender | undefined
  /** How often each publish has been throttled. */
  const throttles = new WeakMap<OutstandingPublish, number>()

  const senderNow = (): OpenedSender => {
    const generation = connection.current()
    if (opened?.generation !== generation)
      opened = { generation, sender: generation.client.createSender(path) }
    return opened
  }
  const closeSender = (): void => {
    if (opened?.generation.lost.aborted === false) opened.sender.close().catch(() => undefined)
    opened = undefined
  }
  const run = async (): Promise<void> => {
    // Batch the publishes of one event loop turn.
    await Promise.resolve()
    while (queue.length > 0) {
      const waiting = queue
      queue = []
      await sendAll(waiting)
    }
    running = false
  }
  const sendAll = async (given: readonly OutstandingPublish[]): Promise<void> => {
    // The workers share one iterator.
    const groups = byPartitionKey(given)
    const pending = groups.values()
    const work = async (): Promise<void> => {
      for (let left of pending) while (left.length > 0) left = await sendSome(left)
    }
    await Promise.all(groups.slice(0, maxParallelSends).map(work))
  }
  /** A partitioned entity accepts one partition key per batch: the session id, or with duplicate detection the message id. */
  const byPartitionKey = (
    given: readonly OutstandingPublish[],
  ): readonly (readonly OutstandingPublish[])[] => {
    if (entity.partitioned !== true) return [given]
    if (entity.sessions !== true)
      return entity.deduplicates === true ? given.map((publish) => [publish]) : [given]
    const sessions = new Map<string, OutstandingPublish[]>()
    for (const publish of given) {
      const id = publish.message.orderingKey ?? spreadSession(publish.message.messageId)
      const session = sessions.get(id)
      if (session === undefined) sessions.set(id, [publish])
      else session.push(publish)
    }
    return [...sessions.values()]
  }

  /** Sends as many from the front as fit, and returns the others. */
  const sendSome = async (given: readonly OutstandingPublish[]): Promise<readonly OutstandingPublish[]> => {
    const waiting = given.filter(({ state }) => state === 'waiting')
    if (waiting.length === 0) return []
    let batch: ServiceBusMessageBatch
    let current: OpenedSender
    try {
      current = senderNow()
      const { generation, sender } = current
      batch = await generation.answerTo(sender.createMessageBatch({ abortSignal: generation.lost }))
      // Before 7.10, the SDK sizes batches by the entity's message limit.
      if (batch.maxSizeInBytes > maxBatchBytes)
        batch = await generation.answerTo(
          sender.createMessageBatch({ abortSignal: generation.lost, maxSizeInBytes: maxBatchBytes }),
        )
    } catch (error) {
      await fail(waiting, error, false)
      return []
    }
    const taken: OutstandingPublish[] = []
    let next = 0
    for (; next < waiting.length && taken.length < maxBatchMessages; next += 1) {
      const publish = waiting[next]
      if (publish === undefined || publish.state !== 'waiting') continue
      const fits = tryAdd(batch, publish)
      if (fits === undefined) publish.settle({ status: 'rejected', failure: publishFailures.headerInvalid })
      else if (fits) taken.push(publish)
      else if (taken.length > 0) break
      else {
        // Too large for a batch, which the premium tier allows: send it alone.
        await send(current, [publish], writeMessage(publish.message, entity, options.clock))
        return waiting.slice(next + 1)
      }
    }
    if (taken.length > 0) await send(current, taken, batch)
    return waiting.slice(next)
  }
  /** Whether the message fits in the batch; undefined if the transport or the SDK cannot encode it. */
  const tryAdd = (batch: ServiceBusMessageBatch, { message }: OutstandingPublish): boolean | undefined => {
    try {
      return batch.tryAddMessage(writeMessage(message, entity, options.clock))
    } catch {
      return undefined
    }
  }
  /** Settles failed publishes. Throttled ones were not stored, so they are retried first, ahead of later messages. */
  const fail = async (
    publishes: readonly OutstandingPublish[],
    error: unknown,
    wasSent: boolean,
  ): Promise<void> => {
    const outcome = outcomeOf(error, wasSent)
    const count = publishes.reduce((most, publish) => Math.max(most, throttles.get(publish) ?? 0), 0)
    const delayMs = busyDelaysMs[count]
    if (codeOf(error) !== 'ServiceBusy' || outcome.status !== 'rejected' || delayMs === undefined) {
      for (const publish of publishes) publish.settle(outcome)
      return
    }
    for (const publish of publishes) {
      throttles.set(publish, count + 1)
      if (publish.state === 'sent') publish.state = 'waiting'
    }
    await sleep(options.clock, delayMs, opened?.generation.lost)
    await sendAll(publishes)
  }
  const send = async (
    current: OpenedSender,
    publishes: readonly OutstandingPublish[],
    content: ServiceBusMessageBatch | ServiceBusMessage,
  ): Promise<void> => {
    for (const publish of publishes) publish.state = 'sent'
    try {
      // After a lost connection the SDK would wait until its own time limit.
      const { lost } = current.generation
      await untilAborted(current.sender.sendMessages(content, { abortSignal: lost }), lost)
      for (const publish of publishes) publish.settle(confirmed)
    } catch (error) {
      // The SDK keeps an unresponsive link open, so close it. If opening a new one times out, the connection is
      // replaced too.
      if (!isRefusal(error) && opened === current) closeSender()
      if (publishes.length === 1 || !mayBeAboutMessage(error)) {
        await fail(publishes, error, true)
        return
      }
      // Nothing of a refused batch is stored: bisect it to find the offending message.
      const half = Math.ceil(publishes.length / 2)
      for (const part of [publishes.slice(0, half), publishes.slice(half)]) {
        for (const publish of part) if (publish.state === 'sent') publish.state = 'waiting'
        await sendAll(part)
      }
    }
  }

  return {
    add(publish) {
      queue.push(publish)
      if (running) return
      running = true
      void run().catch(() => undefined)
    },
    isIdle: () => !running,
    closeSender,
  }
}
