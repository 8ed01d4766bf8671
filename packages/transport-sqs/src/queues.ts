import { isLiteBusError } from '@litebus/core'
import { backoffDelayMs, missingResource, sleep } from '@litebus/core/adapter'
import { setBounded } from './bounded-map.ts'
import type { SqsCalls } from './calls.ts'
import { isAccess, isMissingQueue, isTransient, missingQueue, readFault, isDenied } from './errors.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { isTopic, topicLimits, topicPrefix } from './sns-calls.ts'

/** What is known about a queue. */
export interface QueueFacts {
  /** The queue URL, or the ARN of a topic. */
  readonly url: string
  /** Most bytes of one message. */
  readonly maxMessageBytes: number
  /** Redeliveries after which the queue moves a message to its dead-letter queue. */
  readonly deliveryLimit: number | undefined
  /** Age at which the queue deletes a message; undefined without permission to read it. */
  readonly retentionMs: number | undefined
}

/** Queues by name or URL. */
export interface Queues {
  /** The cached facts, if any. */
  known(name: string): QueueFacts | undefined
  /**
   * Finds a queue, which is remembered for a while unless `fresh` is set.
   *
   * @throws TopologyMismatchError where there is none, else what the SDK throws.
   */
  find(name: string, options?: { readonly fresh?: boolean }): Promise<QueueFacts>
  /** Removes a queue from the cache. */
  forget(name: string): void
}

const queueName = /^[\w-]{1,80}$/u
const lookupAttempts = 3
const lookupBackoff = { initialDelayMs: 100, jitter: 'equal' } as const

/** Whether a queue is FIFO; SQS requires such names to end in `.fifo`. */
export function isFifo(name: string): boolean {
  return name.endsWith('.fifo')
}

/** Looks up queues, with at most one pending lookup per queue. */
export function createQueues(options: ResolvedSqsOptions, calls: SqsCalls): Queues {
  const { clock, logger, metadataMaxAgeMs } = options
  const found = new Map<string, { readonly facts: QueueFacts; readonly atMs: number }>()
  const asked = new Map<string, Promise<QueueFacts>>()

  const retrying = async <T>(request: () => Promise<T>): Promise<T> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await request()
      } catch (error) {
        if (attempt >= lookupAttempts || !isTransient(error)) throw error
        await sleep(clock, backoffDelayMs(attempt, lookupBackoff, options.random))
      }
    }
  }
  const arnOf = async (name: string): Promise<string> => {
    const arn = await retrying(() => calls.sns.arnOf(name))
    if (arn === undefined) throw missingResource({ kind: 'topic', name })
    return arn
  }
  const urlOf = async (name: string): Promise<string> => {
    if (isTopic(name)) return await arnOf(name.slice(topicPrefix.length))
    if (/^https?:\/\//u.test(name)) return name
    if (!queueName.test(name.replace(/\.fifo$/u, ''))) throw missingQueue(JSON.stringify(name))
    return await retrying(() => calls.urlOf(name))
  }
  /** Only a limit above the default needs the permission to read a topic. Without it, the default applies. */
  const raisedLimitsOf = async (arn: string): Promise<Readonly<Record<string, string>>> => {
    if ((options.maxTopicBytes ?? 0) <= topicLimits.maxBytes) return {}
    return retrying(() => calls.sns.topicAttributes(arn)).catch((error: unknown) => {
      const fault = readFault(error)
      if (fault.isInClient === true || !isDenied(fault)) throw error
      return {}
    })
  }
  const attributesOf = async (name: string, url: string): Promise<Readonly<Record<string, string>>> => {
    if (isTopic(name))
      return { MaximumMessageSize: String(topicLimits.maxBytes), ...(await raisedLimitsOf(url)) }
    try {
      return await retrying(() => calls.attributesOf(url))
    } catch (error) {
      const fault = readFault(error)
      if (fault.kind !== 'refused' || !isAccess(fault.code)) throw error
      // A publish-only client does not need permission to read attributes.
      logger.debug('no permission to read queue attributes; using the limits from the options', {
        queue: name,
      })
      return {}
    }
  }
  const ask = async (name: string): Promise<QueueFacts> => {
    try {
      const url = await urlOf(name)
      const {
        MaximumMessageSize: size,
        RedrivePolicy: policy,
        MessageRetentionPeriod: retentionS,
      } = await attributesOf(name, url)
      const facts: QueueFacts = {
        url,
        maxMessageBytes: Math.min(options.maxMessageBytes, Number(size ?? options.maxMessageBytes)),
        deliveryLimit: limitOf(policy),
        retentionMs: Number(retentionS) > 0 ? Number(retentionS) * 1000 : undefined,
      }
      setBounded(found, name, { facts, atMs: clock.monotonic() })
      return facts
    } catch (error) {
      // Keep the cached facts: messages held through an outage still need their queue's limits.
      if (isLiteBusError(error) || !isMissingQueue(readFault(error))) throw error
      found.delete(name)
      throw missingQueue(name)
    } finally {
      asked.delete(name)
    }
  }
  return {
    known: (name) => found.get(name)?.facts,
    find(name, { fresh = false } = {}) {
      const known = found.get(name)
      if (!fresh && known !== undefined && clock.monotonic() - known.atMs < metadataMaxAgeMs)
        return Promise.resolve(known.facts)
      const asking = asked.get(name) ?? ask(name)
      asked.set(name, asking)
      if (fresh || known === undefined) return asking
      return asking.catch((error: unknown) => {
        if (!isTransient(error)) throw error
        // Keep the facts for another period: a lookup per publish would prolong the throttling.
        setBounded(found, name, { facts: known.facts, atMs: clock.monotonic() })
        return known.facts
      })
    },
    forget(name) {
      found.delete(name)
    },
  }
}

/** Converts `maxReceiveCount` to a redelivery limit; the first receive is not a redelivery. */
function limitOf(policy: string | undefined): number | undefined {
  if (policy === undefined || policy === '') return undefined
  try {
    const { maxReceiveCount } = JSON.parse(policy) as { readonly maxReceiveCount?: unknown }
    const receives = Number(maxReceiveCount)
    return Number.isInteger(receives) && receives > 0 ? receives - 1 : undefined
  } catch {
    return undefined
  }
}
