import type { Failure } from '@litebus/core'
import { publishFailures, type PublishOutcome } from '@litebus/core/adapter'
import { WriteFailures, type BrokerRefusal, type ProducedRecord } from '../driver.ts'
import type { OutstandingPublish } from './key-chains.ts'
import { ProducerUnavailable } from './producers.ts'
import { failureOf, isAboutMessages } from './refusals.ts'

/** Publishes to the partitions of one topic that have one leader, in order, one request at a time. */
export interface PublishBatcher {
  /** Sends it with the next request that has room. */
  add(publish: OutstandingPublish): void
  /** Resolves when nothing is waiting and nothing is under way. */
  idle(): Promise<void>
}

/** Dependencies and settings of a publish batcher. */
export interface PublishBatcherOptions {
  /** Writes one request, and rejects when that takes too long. */
  readonly write: (records: readonly ProducedRecord[]) => Promise<void>
  /** The broker's refusal in a write error, if any. */
  readonly refusalOf: (error: unknown) => BrokerRefusal | undefined
  /** A write failed, so the cached topic metadata may be stale. */
  readonly onFailure: (error: unknown) => void
  /** Most bytes for one partition in one request; one message always fits. */
  readonly maxPartitionBytes: number
  /** Most bytes of one request; one message always fits. */
  readonly maxRequestBytes: number
  /** Most messages of one request. */
  readonly maxMessages: number
}

/** An empty batcher. */
export function createPublishBatcher(options: PublishBatcherOptions): PublishBatcher {
  let queue: OutstandingPublish[] = []
  const waiting = new Set<() => void>()
  let running = false

  const run = async (): Promise<void> => {
    // Batch the publishes of one event loop turn; the next batch accumulates while a request is in flight.
    await Promise.resolve()
    for (let batch = takeBatch(); batch.length > 0; batch = takeBatch()) await send(batch)
    running = false
    for (const wake of [...waiting]) wake()
  }

  /** Takes as many publishes from the front as fit, skipping those already settled or blocked by their key. */
  const takeBatch = (): readonly OutstandingPublish[] => {
    const batch: OutstandingPublish[] = []
    const bytes = new Map<number, number>()
    let inAll = 0
    let taken = 0
    for (const publish of queue) {
      if (!isHeld(publish)) {
        const { partition } = publish.message
        const before = bytes.get(partition)
        const sum = (before ?? 0) + publish.bytes
        inAll += publish.bytes
        const isFull =
          (before !== undefined && sum > options.maxPartitionBytes) ||
          (batch.length > 0 && inAll > options.maxRequestBytes)
        if (isFull || batch.length >= options.maxMessages) break
        bytes.set(partition, sum)
        batch.push(publish)
      }
      taken += 1
    }
    queue = queue.slice(taken)
    return batch
  }

  const send = async (batch: readonly OutstandingPublish[]): Promise<void> => {
    for (const publish of batch) publish.state = 'sent'
    try {
      await options.write(batch.map(({ message }) => message))
      for (const publish of batch) publish.settle({ status: 'confirmed' })
    } catch (error) {
      options.onFailure(error)
      if (error instanceof WriteFailures) await answerFailures(error, batch)
      else await answerFailure(error, batch)
    }
  }

  /**
   * Handles per-record results. One bad record may have caused the refusal of others, so several refused ones are
   * bisected.
   */
  const answerFailures = async (
    { failures }: WriteFailures,
    batch: readonly OutstandingPublish[],
  ): Promise<void> => {
    const refused: { readonly publish: OutstandingPublish; readonly refusal: BrokerRefusal }[] = []
    batch.forEach((publish, index) => {
      const failure = failures[index]
      const refusal = failure === undefined ? undefined : options.refusalOf(failure)
      if (failure === undefined) publish.settle({ status: 'confirmed' })
      else if (refusal === undefined) publish.settle(unanswered(failure))
      else if (!isAboutMessages(refusal)) publish.settle(rejected(failureOf(refusal)))
      else refused.push({ publish, refusal })
    })
    const [first, ...others] = refused
    if (first !== undefined && others.length === 0) first.publish.settle(rejected(failureOf(first.refusal)))
    else await sendHalves(refused.map(({ publish }) => publish))
  }

  /**
   * A refused single-partition request stored nothing. With several partitions, the error does not say which was
   * refused, so the outcome is ambiguous.
   */
  const answerFailure = async (error: unknown, batch: readonly OutstandingPublish[]): Promise<void> => {
    const refusal = options.refusalOf(error)
    const [first] = batch
    const isCertain =
      refusal !== undefined && batch.every(({ message }) => message.partition === first?.message.partition)
    if (isCertain && batch.length > 1 && isAboutMessages(refusal)) {
      await sendHalves(batch)
      return
    }
    const outcome = isCertain ? rejected(failureOf(refusal)) : unanswered(error)
    for (const publish of batch) publish.settle(outcome)
  }

  /** One bad message can fail its whole request; bisects the batch to isolate it. */
  const sendHalves = async (batch: readonly OutstandingPublish[]): Promise<void> => {
    const half = Math.ceil(batch.length / 2)
    for (const part of [batch.slice(0, half), batch.slice(half)]) {
      const left = part.filter((publish) => !isHeld(publish))
      if (left.length > 0) await send(left)
    }
  }

  return {
    add(publish) {
      queue.push(publish)
      if (running) return
      running = true
      void run()
    },
    idle: () =>
      new Promise((resolve) => {
        if (!running) {
          resolve()
          return
        }
        const wake = (): void => {
          waiting.delete(wake)
          resolve()
        }
        waiting.add(wake)
      }),
  }
}

/** True if the publish must not be sent: it is already settled, or an earlier one with its key was not confirmed. */
function isHeld(publish: OutstandingPublish): boolean {
  if (publish.state !== 'done' && publish.chain?.broken === true)
    publish.settle({ status: 'unavailable', failure: publishFailures.orderHeld })
  return publish.state === 'done'
}

function rejected(failure: Failure): PublishOutcome {
  return { status: 'rejected', failure }
}

/** Without a producer nothing was sent; anything else may have arrived. */
function unanswered(error: unknown): PublishOutcome {
  const status = error instanceof ProducerUnavailable ? 'unavailable' : 'ambiguous'
  return { status, failure: publishFailures.connectionLost }
}
