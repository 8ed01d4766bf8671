import {
  bindingDefaults,
  deadLetterDefaults,
  exchangeDefaults,
  type AmqpBinding,
  type AmqpQueue,
  type AmqpTopology,
} from './topology.ts'

/** Exchanges that every virtual host has. */
const builtInTypes: Readonly<Record<string, string>> = {
  'amq.direct': 'direct',
  'amq.fanout': 'fanout',
  'amq.topic': 'topic',
}

/**
 * A queue's dead-letter target queues according to the topology: by name through the default exchange, or through
 * declared bindings. Empty if routing depends on the message's routing key, an undeclared binding or an unsupported
 * exchange type.
 */
export function deadLetterTargets(topology: AmqpTopology, { deadLetter }: AmqpQueue): readonly string[] {
  if (deadLetter === undefined) return []
  const { exchange = deadLetterDefaults.exchange, routingKey } = deadLetter
  if (exchange === '') return routingKey === undefined ? [] : [routingKey]
  return follow(topology, { exchange, routingKey, passed: [] })
}

interface Step {
  readonly exchange: string
  readonly routingKey: string | undefined
  /** Exchanges already visited, since bindings may form cycles. */
  readonly passed: readonly string[]
}

function follow(topology: AmqpTopology, { exchange, routingKey, passed }: Step): readonly string[] {
  if (passed.includes(exchange)) return []
  const declared = topology.exchanges?.find(({ name }) => name === exchange)
  const type = declared === undefined ? builtInTypes[exchange] : (declared.type ?? exchangeDefaults.type)
  return (topology.bindings ?? [])
    .filter((binding) => binding.exchange === exchange && takes(type, binding, routingKey))
    .flatMap(({ queue, toExchange = '' }) =>
      queue === undefined
        ? follow(topology, { exchange: toExchange, routingKey, passed: [...passed, exchange] })
        : [queue],
    )
}

function takes(
  type: string | undefined,
  { routingKey: pattern = bindingDefaults.routingKey }: AmqpBinding,
  routingKey: string | undefined,
): boolean {
  if (type === 'fanout') return true
  if (type === 'direct') return pattern === routingKey
  if (type !== 'topic') return false
  return routingKey === undefined ? pattern === '#' : matches(pattern.split('.'), routingKey.split('.'))
}

/** `*` is one word, `#` any number of them. */
function matches([first, ...pattern]: readonly string[], words: readonly string[]): boolean {
  if (first === undefined) return words.length === 0
  const [word, ...rest] = words
  if (first === '#')
    return matches(pattern, words) || (word !== undefined && matches(['#', ...pattern], rest))
  return word !== undefined && (first === '*' || first === word) && matches(pattern, rest)
}
