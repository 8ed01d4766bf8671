import type { Failure } from '@litebus/core'
import {
  createPublishCall,
  PendingPublish,
  publishFailures,
  publishInKeyOrder,
  publishRefusal,
  untilAborted,
  type OutboundMessage,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import type { MemoryQueue } from './broker/memory-queue.ts'
import { queueDefaults } from './broker/topology.ts'
import type { MemoryConnection } from './connection.ts'
import { headersAreCarried, messageBytes } from './headers.ts'
import type { ResolvedMemoryOptions } from './options.ts'

/** The queues that a publish is routed to, or the outcome that refuses it. */
type Admission =
  | { readonly queues: readonly MemoryQueue[]; readonly lost: AbortSignal }
  | { readonly refused: PublishOutcome }

const confirmed: PublishOutcome = Object.freeze({ status: 'confirmed' })
const unrouted: PublishOutcome = Object.freeze({ status: 'confirmed', unrouted: true })

function failed(status: 'rejected' | 'ambiguous' | 'unavailable', failure: Failure): PublishOutcome {
  return { status, failure }
}

/** Publishes into the broker, waiting where it is blocked or a queue is full. */
export function createMemoryPublisher(
  options: ResolvedMemoryOptions,
  connection: MemoryConnection,
): TransportPublisher {
  const { internals } = options.broker
  /** The last admission per destination, so that a publish waiting for capacity is not overtaken. */
  const tails = new Map<string, Promise<unknown>>()

  const limits = { maxMessageBytes: options.maxMessageBytes, maxDelayMs: Infinity }

  const admit = async (message: OutboundMessage, signal: AbortSignal): Promise<Admission> => {
    for (;;) {
      const lost = connection.current()
      if (connection.closed) return { refused: failed('unavailable', publishFailures.closed) }
      if (lost === undefined) return { refused: failed('unavailable', publishFailures.connectionLost) }
      if (signal.aborted) return { refused: failed('unavailable', publishFailures.cancelled) }
      const queues = internals.route(message)
      const mayDrop = queues?.length === 0 && internals.exchange?.(message.destination)?.dropUnrouted === true
      const refusal = mayDrop ? undefined : routingRefusal(message, queues)
      if (refusal !== undefined) return { refused: refusal }
      const full = queues?.filter((queue) => !queue.hasRoom()) ?? []
      if (full.some((queue) => (queue.options.overflow ?? queueDefaults.overflow) === 'refuse'))
        return { refused: failed('rejected', publishFailures.brokerRefused) }
      if (full.length === 0 && !internals.blocked()) return { queues: queues ?? [], lost }
      await internals.board.nextChange(signal)
    }
  }

  /** Stores at once, so that the next publish of the destination comes after it, and then waits for the confirm. */
  const store = (publish: PendingPublish<OutboundMessage>, admission: Admission, signal: AbortSignal) => {
    if ('refused' in admission) return Promise.resolve(admission.refused)
    publish.state = 'sent'
    const fault = internals.publishFaults.next()
    if (fault === undefined || fault.stored === true) internals.store(publish.message, admission.queues)
    if (fault === undefined && admission.queues.length === 0) return Promise.resolve(unrouted)
    if (fault === undefined) return confirm(admission.lost, signal)
    const failure =
      fault.status === 'rejected' ? publishFailures.brokerRefused : publishFailures.connectionLost
    return Promise.resolve(failed(fault.status, failure))
  }

  const confirm = async (lost: AbortSignal, signal: AbortSignal): Promise<PublishOutcome> => {
    const held = internals.heldConfirms()
    if (held === undefined) return confirmed
    await untilAborted(held, AbortSignal.any([lost, signal])).catch(() => undefined)
    return internals.heldConfirms() === held ? failed('ambiguous', publishFailures.connectionLost) : confirmed
  }

  const send = (publish: PendingPublish<OutboundMessage>, signal: AbortSignal): void => {
    const { destination } = publish.message
    const turn = (tails.get(destination) ?? Promise.resolve()).then(async () => {
      const admission = await admit(publish.message, signal)
      if (tails.get(destination) === turn) tails.delete(destination)
      if (publish.state === 'done') return
      void store(publish, admission, signal).then((outcome) => {
        publish.settle(outcome)
      })
    })
    tails.set(destination, turn)
  }

  return {
    async publish(messages, { signal } = {}) {
      const ended = new AbortController()
      using call = createPublishCall({
        clock: internals.clock,
        timeoutMs: options.publishTimeoutMs,
        signal,
        isBlocked: ({ state }) => state === 'waiting',
        onEnd: () => {
          ended.abort()
        },
      })
      return await publishInKeyOrder(messages, (message, answer) => {
        const publish = new PendingPublish(message, answer)
        const failure = publishRefusal(message, limits, carriedBytes)
        if (failure !== undefined) answer(failed('rejected', failure))
        else if (call.admit(publish)) send(publish, ended.signal)
      })
    },
  }
}

function routingRefusal(
  message: OutboundMessage,
  queues: readonly MemoryQueue[] | undefined,
): PublishOutcome | undefined {
  if (queues === undefined && message.routingKey !== undefined)
    return failed('rejected', publishFailures.destinationMissing)
  if (queues === undefined || queues.length === 0) return failed('rejected', publishFailures.unroutable)
  return undefined
}

function carriedBytes(message: OutboundMessage): number | undefined {
  return headersAreCarried(message.headers) ? messageBytes(message) : undefined
}
