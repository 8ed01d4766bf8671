import type { Message } from 'rhea'
import { createEntity, type Entity, type EntityClock, type EntityOptions } from './entity.ts'

/** What a subscription takes of its topic: every part that is named must be equal. */
interface CorrelationFilter {
  readonly subject?: string
  readonly properties?: Readonly<Record<string, unknown>>
}

export interface TopicSubscription extends EntityOptions {
  /** @defaultValue everything */
  readonly filter?: CorrelationFilter
}

/** Where messages can be sent to. */
export interface SendTarget {
  readonly requiresSession: boolean
  /** Sequence numbers are those of a queue; a topic has its own. */
  enqueue(message: Message, scheduledAt?: number): number | undefined
  cancelScheduled(sequence: number): boolean
}

/** Queues and topics by the paths that clients use. */
export interface Namespace {
  createQueue(name: string, options?: EntityOptions): Entity
  createTopic(name: string, subscriptions: Readonly<Record<string, TopicSubscription>>): void
  /** False if the topic does not exist. */
  createSubscription(topic: string, name: string, options: TopicSubscription): boolean
  /** Ends a queue, or a topic with its subscriptions. */
  remove(name: string): readonly Entity[]
  /** A queue, a subscription, or the sub-queue of its dead letters. */
  source(path: string): Entity | undefined
  target(path: string): SendTarget | undefined
  countSubscriptions(topic: string): number
  close(): void
}

interface Topic extends SendTarget {
  readonly subscriptions: { readonly entity: Entity; readonly filter: CorrelationFilter | undefined }[]
}

const deadLetterSuffix = /\/\$deadletterqueue$/

export function createNamespace(clock: EntityClock): Namespace {
  const entities = new Map<string, Entity>()
  const topics = new Map<string, Topic>()
  const createSubscription: Namespace['createSubscription'] = (topic, name, { filter, ...options }) => {
    const subscriptions = topics.get(keyOf(topic))?.subscriptions
    if (subscriptions === undefined) return false
    const entity = createEntity(`${topic}/Subscriptions/${name}`, clock, options)
    entities.set(keyOf(entity.name), entity)
    subscriptions.push({ entity, filter })
    return true
  }
  return {
    createSubscription,
    countSubscriptions: (topic) => topics.get(keyOf(topic))?.subscriptions.length ?? 0,
    createQueue(name, options) {
      const queue = createEntity(name, clock, options)
      entities.set(keyOf(name), queue)
      return queue
    },
    createTopic(name, subscriptions) {
      const taking: Topic['subscriptions'] = []
      topics.set(keyOf(name), {
        subscriptions: taking,
        get requiresSession() {
          return taking.some(({ entity }) => entity.options.requiresSession)
        },
        enqueue(message, scheduledAt) {
          const numbers = taking
            .filter(({ filter }) => matches(message, filter))
            .map(({ entity }) => entity.enqueue({ ...message }, scheduledAt))
          return numbers[0] ?? 0
        },
        cancelScheduled: () => false,
      })
      for (const [subscription, options] of Object.entries(subscriptions))
        createSubscription(name, subscription, options)
    },
    remove(name) {
      const key = keyOf(name)
      const queue = entities.get(key)
      const removed = [
        ...(queue === undefined ? [] : [queue]),
        ...(topics.get(key)?.subscriptions.map(({ entity }) => entity) ?? []),
      ]
      topics.delete(key)
      for (const { subscriptions } of topics.values()) {
        const index = subscriptions.findIndex(({ entity }) => entity === queue)
        if (index >= 0) subscriptions.splice(index, 1)
      }
      for (const entity of removed) {
        entities.delete(keyOf(entity.name))
        entity.close()
      }
      return removed
    },
    source(path) {
      const key = keyOf(path)
      if (!deadLetterSuffix.test(key)) return entities.get(key)
      return entities.get(key.replace(deadLetterSuffix, ''))?.deadLetters
    },
    target(path) {
      const queue = entities.get(keyOf(path))
      if (queue === undefined || isSubscription(path)) return topics.get(keyOf(path))
      return {
        requiresSession: queue.options.requiresSession,
        enqueue: (message, scheduledAt) => queue.enqueue(message, scheduledAt),
        cancelScheduled: (sequence) => queue.cancelScheduled(sequence),
      }
    },
    close() {
      for (const entity of entities.values()) entity.close()
    },
  }
}

function keyOf(path: string): string {
  return path.replace(/^\/+/, '').toLowerCase()
}

function isSubscription(path: string): boolean {
  return /\/subscriptions\/[^/]+$/i.test(path)
}

function matches(message: Message, { subject, properties = {} }: CorrelationFilter = {}): boolean {
  const given = (message.application_properties ?? {}) as Readonly<Record<string, unknown>>
  if (subject !== undefined && message.subject !== subject) return false
  return Object.entries(properties).every(([name, value]) => given[name] === value)
}
