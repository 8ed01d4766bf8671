import {
  defaultsOf,
  optional,
  optionFaults,
  required,
  type OptionChecks,
  type OptionShape,
} from '@litebus/core/adapter'

/** Where a queue sends what it discards. */
export interface AmqpDeadLetter {
  /** Exchange; the empty string is the default exchange. @defaultValue '' */
  readonly exchange?: string
  /** Routing key, for the default exchange the name of a queue. @defaultValue the key of the message */
  readonly routingKey?: string
  /**
   * `at-least-once` (quorum queues only) keeps the message until its target has it, and needs
   * `overflow: 'reject-publish'`: without it a broker accepts the strategy and silently does not follow it.
   * @defaultValue 'at-least-once' on a new quorum queue, unless it drops its oldest messages when it is full
   */
  readonly strategy?: 'at-most-once' | 'at-least-once'
}

/** A queue, as it is declared. */
export interface AmqpQueue {
  /** Name, 1 to 255 bytes. */
  readonly name: string
  /** Quorum queues are replicated and count deliveries; classic queues do neither. @defaultValue 'quorum' */
  readonly kind?: 'quorum' | 'classic'
  /** Survives a restart; a quorum queue always does. @defaultValue true */
  readonly durable?: boolean
  /** Deleted with its connection; classic only. @defaultValue false */
  readonly exclusive?: boolean
  /** Deleted after its last consumer; classic only. @defaultValue false */
  readonly autoDelete?: boolean
  /** Where discarded messages go. @defaultValue none: they are dropped */
  readonly deadLetter?: AmqpDeadLetter
  /**
   * Redeliveries after which a message is discarded; quorum only.
   * @defaultValue unreachable on a new queue without `deadLetter`, and with `ordered`; otherwise none up to server 3, and 20
   * from 4
   */
  readonly deliveryLimit?: number
  /** Maximum number of messages. A soft limit: pipelined publishes may exceed it before the first refusal. */
  readonly maxLength?: number
  /** Maximum total size of message bodies, in bytes. */
  readonly maxLengthBytes?: number
  /**
   * What a full queue does. A length limit needs this option or `deadLetter`.
   * @defaultValue the oldest messages become dead letters
   */
  readonly overflow?: 'drop-head' | 'reject-publish' | 'reject-publish-dlx'
  /** Age at which messages are discarded, in milliseconds. */
  readonly messageTtlMs?: number
  /** Unused time after which the queue is deleted, in milliseconds. */
  readonly expiresMs?: number
  /** Highest priority; classic only, refused on quorum queues. */
  readonly maxPriority?: number
  /**
   * Preserves message order, and so the order of each ordering key, with any number of consumers: one receives
   * everything and the others stand by. Sets `singleActiveConsumer`. For a quorum queue it also sets a `deliveryLimit`
   * that is never reached, since without a limit requeued messages go to the tail. @defaultValue false
   */
  readonly ordered?: boolean
  /** One consumer at a time, the others stand by. @defaultValue as `ordered` says */
  readonly singleActiveConsumer?: boolean
  /**
   * Delays in milliseconds that a publish to this queue may ask for, at most 32. A publish waits in the shortest one
   * that is long enough, in a quorum queue named `{name}.delay.{milliseconds}`, and then moves to this queue.
   * @defaultValue none
   */
  readonly delays?: readonly number[]
  /** Further arguments, passed through; they may not repeat those above. */
  readonly arguments?: Readonly<Record<string, unknown>>
}

/** An exchange, as it is declared. */
export interface AmqpExchange {
  /** Name, 1 to 255 bytes. */
  readonly name: string
  /** Kind of routing. @defaultValue 'topic' */
  readonly type?: 'direct' | 'topic' | 'fanout' | 'headers' | (string & {})
  /** Survives a restart. @defaultValue true */
  readonly durable?: boolean
  /** Deleted after its last binding. @defaultValue false */
  readonly autoDelete?: boolean
  /** Accepts no direct publishes, only messages routed from other exchanges. @defaultValue false */
  readonly internal?: boolean
  /** Exchange that receives the messages this one cannot route. */
  readonly alternateExchange?: string
  /** Further arguments, passed through. */
  readonly arguments?: Readonly<Record<string, unknown>>
}

/** A binding from an exchange to a queue or to another exchange. */
export interface AmqpBinding {
  /** Exchange that messages come from. */
  readonly exchange: string
  /** Queue that they go to. */
  readonly queue?: string
  /** Exchange that they go to, instead of a queue. */
  readonly toExchange?: string
  /** Routing key or pattern. @defaultValue '' */
  readonly routingKey?: string
  /** Arguments, for headers exchanges. */
  readonly arguments?: Readonly<Record<string, unknown>>
}

/** What the broker should hold. */
export interface AmqpTopology {
  /**
   * `assert` declares everything on every new connection. `verify` only checks existence, which needs no configure
   * permission but cannot check arguments. @defaultValue 'assert'
   */
  readonly mode?: 'assert' | 'verify'
  /** Queues. */
  readonly queues?: readonly AmqpQueue[]
  /** Exchanges. */
  readonly exchanges?: readonly AmqpExchange[]
  /** Bindings; asserted after queues and exchanges, not verified: the protocol has no passive binding. */
  readonly bindings?: readonly AmqpBinding[]
}

/** Maximum delays per queue: each needs a replicated queue at the broker. */
const maxDelays = 32

/** The broker accepts a time to live of at most 32 bits. */
const maxTtlMs = 4_294_967_295

const nameRule = optional.checked(required.kind('any?'), checkName)

/** Validation rules for a topology. */
export const topologyShape: OptionShape<AmqpTopology> = {
  mode: optional.oneOf('assert', ['assert', 'verify']),
  queues: 'list?',
  exchanges: 'list?',
  bindings: 'list?',
}

/** Validation rules for a queue. The broker validates kinds and overflow modes, since it may support more. */
export const queueShape: OptionShape<AmqpQueue> = {
  name: nameRule,
  kind: optional.any('quorum'),
  durable: optional.any(true),
  exclusive: optional.any(false),
  autoDelete: optional.any(false),
  deadLetter: 'object?',
  deliveryLimit: optional.integer(undefined),
  maxLength: optional.integer(undefined),
  maxLengthBytes: optional.integer(undefined),
  overflow: 'any?',
  messageTtlMs: optional.integer(undefined),
  expiresMs: optional.integer(undefined, { min: 1 }),
  maxPriority: optional.integer(undefined, { min: 1, max: 255 }),
  ordered: optional.any(false),
  singleActiveConsumer: 'any?',
  delays: optional.each(optional.checked(optional.kind('list?', undefined), checkDelayCount), checkDelay),
  arguments: 'object?',
}

const deadLetterShape: OptionShape<AmqpDeadLetter> = {
  exchange: optional.any(''),
  routingKey: 'any?',
  strategy: 'any?',
}

/** Validation rules for an exchange. */
export const exchangeShape: OptionShape<AmqpExchange> = {
  name: nameRule,
  type: optional.any('topic'),
  durable: optional.any(true),
  autoDelete: optional.any(false),
  internal: optional.any(false),
  alternateExchange: 'any?',
  arguments: 'object?',
}

/** Validation rules for a binding. */
export const bindingShape: OptionShape<AmqpBinding> = {
  exchange: nameRule,
  queue: 'any?',
  toExchange: 'any?',
  routingKey: optional.any(''),
  arguments: 'object?',
}

/** Defaults of an {@link AmqpQueue}. */
export const queueDefaults = defaultsOf(queueShape) as Required<
  Pick<AmqpQueue, 'kind' | 'durable' | 'exclusive' | 'autoDelete' | 'ordered'>
>

/** Defaults of an {@link AmqpExchange}. */
export const exchangeDefaults = defaultsOf(exchangeShape) as Required<
  Pick<AmqpExchange, 'type' | 'durable' | 'autoDelete' | 'internal'>
>

/** Defaults of an {@link AmqpBinding}. */
export const bindingDefaults = defaultsOf(bindingShape) as Required<Pick<AmqpBinding, 'routingKey'>>

/** Defaults of an {@link AmqpDeadLetter}. */
export const deadLetterDefaults = defaultsOf(deadLetterShape) as Required<Pick<AmqpDeadLetter, 'exchange'>>

function checkName(checks: OptionChecks, path: string, name: unknown): void {
  checks.that(
    typeof name === 'string' && name !== '' && Buffer.byteLength(name) <= 255,
    `expected ${path} to be a name of 1 to 255 bytes`,
  )
}

function checkDelayCount(checks: OptionChecks, path: string, delays: readonly number[]): void {
  checks.that(
    delays.length <= maxDelays,
    `expected ${path} to have at most ${String(maxDelays)} entries, found ${String(delays.length)}: each is a queue at the broker`,
  )
}

function checkDelay(checks: OptionChecks, path: string, delayMs: number, { name }: AmqpQueue): void {
  checks.integer(path, delayMs, { min: 1, max: maxTtlMs })
  checkName(checks, `${path}, as the name of its queue,`, delayQueueName(name, delayMs))
}

/** The queue in which messages for `queue` wait for `delayMs`. */
export function delayQueueName(queue: string, delayMs: number): string {
  return `${queue}.delay.${String(delayMs)}`
}

/**
 * Reports unknown option names, and lists or objects of the wrong type. Otherwise a misspelt limit would be silently
 * ignored.
 */
export function misnamed(topology: AmqpTopology): readonly string[] {
  const faults = optionFaults('topology.', topology, { shape: topologyShape })
  if (faults.length > 0) return faults
  const { queues = [], exchanges = [], bindings = [] } = topology
  return [
    ...queues.flatMap((queue, index) => {
      const path = `topology.queues[${String(index)}].`
      const own = optionFaults(path, queue, { shape: queueShape })
      if (own.length > 0 || queue.deadLetter === undefined) return own
      return optionFaults(`${path}deadLetter.`, queue.deadLetter, { shape: deadLetterShape })
    }),
    ...exchanges.flatMap((exchange, index) =>
      optionFaults(`topology.exchanges[${String(index)}].`, exchange, { shape: exchangeShape }),
    ),
    ...bindings.flatMap((binding, index) =>
      optionFaults(`topology.bindings[${String(index)}].`, binding, { shape: bindingShape }),
    ),
  ]
}

/** An effectively infinite delivery limit: the largest value that every server version accepts. */
export const unreachedLimit = 2_147_483_647

/** Arguments of the declaration of a queue, in the names of the broker. */
export function queueArguments(queue: AmqpQueue): Record<string, unknown> {
  const { deadLetter, ordered = queueDefaults.ordered, kind = queueDefaults.kind } = queue
  const entries: readonly (readonly [string, unknown])[] = [
    ['x-queue-type', kind],
    [
      'x-dead-letter-exchange',
      deadLetter === undefined ? undefined : (deadLetter.exchange ?? deadLetterDefaults.exchange),
    ],
    ['x-dead-letter-routing-key', deadLetter?.routingKey],
    ['x-dead-letter-strategy', deadLetter?.strategy],
    ['x-delivery-limit', queue.deliveryLimit ?? (ordered && kind === 'quorum' ? unreachedLimit : undefined)],
    ['x-max-length', queue.maxLength],
    ['x-max-length-bytes', queue.maxLengthBytes],
    ['x-overflow', queue.overflow],
    ['x-message-ttl', queue.messageTtlMs],
    ['x-expires', queue.expiresMs],
    ['x-max-priority', queue.maxPriority],
    ['x-single-active-consumer', queue.singleActiveConsumer ?? (ordered || undefined)],
  ]
  return {
    ...queue.arguments,
    ...Object.fromEntries(entries.filter(([, value]) => value !== undefined)),
  }
}

/**
 * Whether a queue preserves order. Observed on 3.10: a quorum queue without a delivery limit requeues a message at the
 * tail, not at its original position.
 */
export function keepsItsOrder(queue: AmqpQueue): boolean {
  const returnsInPlace = queue.kind === 'classic' || queueArguments(queue)['x-delivery-limit'] !== undefined
  return isSingleActiveConsumer(queue) && returnsInPlace
}

/** Whether a queue keeps its order only if its consumer returns all messages together. A classic queue keeps positions. */
export function isOrderedQuorum(queue: AmqpQueue): boolean {
  return keepsItsOrder(queue) && queue.kind !== 'classic'
}

/** Whether a queue limits the number or the size of its messages. */
export function hasLengthLimit(queue: AmqpQueue): boolean {
  const declared = queueArguments(queue)
  return 'x-max-length' in declared || 'x-max-length-bytes' in declared
}

/** Whether the broker sends the messages of a queue to one consumer at a time. */
export function isSingleActiveConsumer(queue: AmqpQueue): boolean {
  return queueArguments(queue)['x-single-active-consumer'] === true
}

/** Whether the broker deletes the queue, with its messages, when it has no consumer. */
export function needsConsumer(queue: AmqpQueue): boolean {
  return queue.autoDelete === true || queueArguments(queue)['x-expires'] !== undefined
}
