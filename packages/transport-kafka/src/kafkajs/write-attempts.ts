import type { KafkaJsMessage, KafkaJsProducer } from './client-shape.ts'
import { RefusedInDoubt, refusalOf } from './kafkajs-errors.ts'

const onAttempt: unique symbol = Symbol('onAttempt')

/** Partition leaders used for one attempt. The client replaces this array and never mutates it. */
type Leaders = readonly { readonly partitionId: number; readonly leader: number }[]

/** The first message of a write carries the attempt callback, which survives copying by an instrumentation. */
type WatchedMessage = KafkaJsMessage & { [onAttempt]?: (leaders: Leaders) => void }

/** The partitioner, which KafkaJS asks once for each message and attempt. */
export function partitionOfMessage({
  message,
  partitionMetadata,
}: {
  readonly message: WatchedMessage
  readonly partitionMetadata: Leaders
}): number {
  message[onAttempt]?.(partitionMetadata)
  return message.partition
}

type Send = KafkaJsProducer['send']

/**
 * KafkaJS retries writes internally and reports only the last attempt's result. This `send` signals a retry of an
 * attempt that went to several brokers, since KafkaJS does not wait for all of them. It rejects with a refusal only if
 * no attempt can have been stored. The attempt count cannot show that: a not-enough-replicas error is always retried.
 */
export function watchAttempts(
  producer: KafkaJsProducer,
): (request: Parameters<Send>[0], onRepeat: (() => void) | undefined) => ReturnType<Send> {
  /** A failure does not identify its write, so it is recorded for all open writes. */
  const open = new Set<string[]>()
  hearFailures(producer, (text) => {
    for (const failures of open) failures.push(text)
  })
  return async (request, onRepeat) => {
    let attempts = 0
    let before: Leaders | undefined
    const first: WatchedMessage | undefined = request.messages[0]
    if (first !== undefined)
      first[onAttempt] = (leaders) => {
        attempts += 1
        if (before !== undefined && spansNodes(request.messages, before)) onRepeat?.()
        before = leaders
      }
    const failures: string[] = []
    open.add(failures)
    try {
      return await producer.send(request)
    } catch (error) {
      if (refusalOf(error) === undefined || endedAlike(error as Error, attempts, failures)) throw error
      throw new RefusedInDoubt(
        `an earlier attempt may have been stored; the last one failed with: ${(error as Error).message}`,
        {
          cause: error,
        },
      )
    } finally {
      open.delete(failures)
    }
  }
}

function spansNodes(messages: readonly KafkaJsMessage[], leaders: Leaders): boolean {
  const partitions = new Set(messages.map(({ partition }) => partition))
  const used = leaders.filter(({ partitionId }) => partitions.has(partitionId))
  return used.some(({ leader }) => leader !== used[0]?.leader)
}

/**
 * Whether every attempt failed with this error. With a single attempt, the error may also come from a metadata request.
 */
function endedAlike({ message }: Error, attempts: number, failures: readonly string[]): boolean {
  const alike = failures.filter((text) => text.endsWith(message)).length
  if (attempts <= 1) return alike >= attempts || failures.length === 0
  return alike >= attempts && alike === failures.length
}

type ClientLogger = Record<'debug' | 'error', (text: string, fields?: object) => void>

/** KafkaJS reports why an attempt failed only to the producer's own logger, whatever the log level. */
function hearFailures(
  producer: KafkaJsProducer & { logger?: () => ClientLogger },
  hear: (text: string) => void,
): void {
  const logger = producer.logger?.()
  if (logger === undefined) return
  for (const level of ['debug', 'error'] as const) {
    const write = logger[level].bind(logger)
    logger[level] = (text, fields) => {
      if (fields !== undefined && 'retryCount' in fields) hear(text)
      write(text, fields)
    }
  }
}
