import type { SendMessageBatchRequestEntry } from '@aws-sdk/client-sqs'
import type { Clock, Failure } from '@litebus/core'
import {
  backoffDelayMs,
  publishFailures,
  sleep,
  type PendingPublish,
  type PublishOutcome,
} from '@litebus/core/adapter'
import type { BatchAnswer } from './batch-answer.ts'
import { maxEntries } from './calls.ts'
import {
  failureOf,
  isThrottle,
  mayBeAboutMessage,
  plainCode,
  readFault,
  type RequestFault,
} from './errors.ts'

/** A message as SQS takes it. */
export type PublishEntry = Omit<SendMessageBatchRequestEntry, 'Id'>

type QueuedPublish = PendingPublish<{ readonly entry: PublishEntry; readonly bytes: number }>

/** Dependencies and settings of a publish batcher. */
export interface PublishBatcherOptions {
  /** Sends some messages. */
  readonly send: (entries: SendMessageBatchRequestEntry[]) => Promise<BatchAnswer>
  /** Called for each failed request. */
  readonly onFault: (fault: RequestFault) => void
  /** Ends a pause, whose timer would keep the process alive. */
  readonly closed: AbortSignal
  /** Most bytes of one request. */
  readonly maxBatchBytes: number
  /** Most requests at a time. */
  readonly maxRequests: number
  /** Clock for timers and timestamps. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

/** Everything that is published to one queue. */
export interface PublishBatcher {
  /** Sends a message, batched with others added at the same time. */
  add(publish: QueuedPublish): void
}

/** Server-side failures of a single entry after which its outcome is ambiguous. */
const mostAttempts = 3
const throttledPause = { initialDelayMs: 100, maxDelayMs: 5000, jitter: 'equal' } as const

/** Creates a batcher that fills each request with as many messages as fit. */
export function createPublishBatcher(options: PublishBatcherOptions): PublishBatcher {
  const { maxBatchBytes, maxRequests, clock, random } = options
  let waiting: QueuedPublish[] = []
  const failedAttempts = new WeakMap<QueuedPublish, number>()
  let requests = 0
  let throttledInARow = 0
  let isScheduled = false
  let isPausing = false

  const schedule = (): void => {
    if (isScheduled || isPausing) return
    isScheduled = true
    setImmediate(() => {
      isScheduled = false
      flush()
    })
  }
  const flush = (): void => {
    if (isPausing || requests >= maxRequests) return
    const queued = waiting
    let taken = 0
    while (taken < queued.length && requests < maxRequests) {
      const batch: QueuedPublish[] = []
      let bytes = 0
      for (; taken < queued.length && batch.length < maxEntries; taken += 1) {
        const publish = queued[taken]
        if (publish === undefined || publish.state === 'done') continue
        if (batch.length > 0 && bytes + publish.message.bytes > maxBatchBytes) break
        batch.push(publish)
        bytes += publish.message.bytes
      }
      if (batch.length > 0) void request(batch)
    }
    waiting = queued.slice(taken)
  }
  const request = async (batch: readonly QueuedPublish[]): Promise<void> => {
    requests += 1
    const doubted = batch.filter(({ state }) => state === 'sent')
    for (const publish of batch) publish.state = 'sent'
    try {
      const answer = await options.send(
        batch.map(({ message }, index) => ({ ...message.entry, Id: String(index) })),
      )
      throttledInARow = 0
      // An earlier attempt of the client may have stored what the last one did not.
      const wasRepeated = (answer.$metadata?.attempts ?? 1) > 1
      readAnswer(batch, answer, new Set(wasRepeated ? batch : doubted))
    } catch (error) {
      const fault = readFault(error)
      options.onFault(fault)
      failed(batch, fault, new Set(doubted))
    } finally {
      requests -= 1
      if (waiting.length > 0) schedule()
    }
  }
  const readAnswer = (
    batch: readonly QueuedPublish[],
    { Successful = [], Failed = [] }: BatchAnswer,
    doubted: ReadonlySet<QueuedPublish>,
  ): void => {
    for (const { Id, Code = '', SenderFault = false } of Failed) {
      const publish = batch[Number(Id)]
      if (publish === undefined) continue
      const code = plainCode(Code)
      if (isThrottle(code)) throttled([publish], doubted)
      else if (SenderFault) refuse(publish, failureOf(code, 'message'), doubted)
      else again(publish)
    }
    const answered = new Set(Failed.map(({ Id }) => Id))
    const stored = new Set(Successful.map(({ Id }) => Id))
    batch.forEach((publish, index) => {
      const id = String(index)
      if (answered.has(id)) return
      // An entry missing from the response may have been stored.
      publish.settle(stored.has(id) ? { status: 'confirmed' } : ambiguous)
    })
  }
  const failed = (
    batch: readonly QueuedPublish[],
    fault: RequestFault,
    doubted: ReadonlySet<QueuedPublish>,
  ): void => {
    const { kind, code } = fault
    if (kind === 'throttled') throttled(batch, doubted)
    else if (kind === 'refused') {
      const about = mayBeAboutMessage(fault) ? 'message' : 'queue'
      // One message may have caused the whole batch to be refused: resend each separately for its own outcome.
      if (batch.length > 1 && about === 'message') {
        forget(batch, doubted)
        for (const publish of batch) if (publish.state !== 'done') void request([publish])
      } else for (const publish of batch) refuse(publish, failureOf(code, about), doubted)
    } else if (kind === 'notSent') {
      forget(batch, doubted)
      for (const publish of batch) publish.abandon(lost)
    } else {
      const failure = ['RequestTimeout', 'TimeoutError', 'ETIMEDOUT'].includes(code)
        ? publishFailures.timeout
        : lost
      for (const publish of batch) publish.settle({ status: 'ambiguous', failure })
    }
  }
  /** This request stored nothing; an earlier one may have. */
  const forget = (batch: readonly QueuedPublish[], doubted: ReadonlySet<QueuedPublish>): void => {
    for (const publish of batch)
      if (publish.state === 'sent' && !doubted.has(publish)) publish.state = 'waiting'
  }
  const refuse = (publish: QueuedPublish, failure: Failure, doubted: ReadonlySet<QueuedPublish>): void => {
    publish.settle({ status: doubted.has(publish) ? 'ambiguous' : 'rejected', failure })
  }
  const again = (publish: QueuedPublish): void => {
    const attempts = (failedAttempts.get(publish) ?? 0) + 1
    failedAttempts.set(publish, attempts)
    if (attempts >= mostAttempts) publish.settle(ambiguous)
    else putBack([publish])
  }
  const throttled = (batch: readonly QueuedPublish[], doubted: ReadonlySet<QueuedPublish>): void => {
    forget(batch, doubted)
    putBack(batch)
  }
  /** Requeues messages and backs off. The publish call enforces their timeout. */
  const putBack = (batch: readonly QueuedPublish[]): void => {
    waiting.unshift(...batch)
    if (isPausing) return
    isPausing = true
    throttledInARow += 1
    void sleep(clock, backoffDelayMs(throttledInARow, throttledPause, random), options.closed).then(() => {
      isPausing = false
      schedule()
    })
  }
  return {
    add(publish) {
      waiting.push(publish)
      schedule()
    },
  }
}

const lost = publishFailures.connectionLost
const ambiguous: PublishOutcome = { status: 'ambiguous', failure: lost }
