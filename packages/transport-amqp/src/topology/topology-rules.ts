import { defaultsOf, optional, optionFaults, type OptionShape } from '@litebus/core/adapter'
import type { AmqpBinding, AmqpDeadLetter, AmqpExchange, AmqpQueue, AmqpTopology } from './topology.ts'

/** Validation rules for a topology. */
export const topologyShape: OptionShape<AmqpTopology> = {
  mode: optional.oneOf('assert', ['assert', 'verify']),
  queues: 'list?',
  exchanges: 'list?',
  bindings: 'list?',
}

/** Validation rules for a queue. The broker validates kinds and overflow modes, since it may support more. */
export const queueShape: OptionShape<AmqpQueue> = {
  name: 'any?',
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
  delays: 'list?',
  arguments: 'object?',
}

const deadLetterShape: OptionShape<AmqpDeadLetter> = {
  exchange: 'any?',
  routingKey: 'any?',
  strategy: 'any?',
}

const exchangeShape: OptionShape<AmqpExchange> = {
  name: 'any?',
  type: optional.any('topic'),
  durable: optional.any(true),
  autoDelete: optional.any(false),
  internal: optional.any(false),
  alternateExchange: 'any?',
  arguments: 'object?',
}

const bindingShape: OptionShape<AmqpBinding> = {
  exchange: 'any?',
  queue: 'any?',
  toExchange: 'any?',
  routingKey: 'any?',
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
