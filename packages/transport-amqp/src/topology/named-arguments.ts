import type { AmqpQueue, AmqpTopology } from './topology.ts'

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0
const isText = (value: unknown): boolean => typeof value === 'string'

/**
 * Queue arguments that the adapter depends on, with their equivalent options. A value outside the option's range stays
 * an argument, since only the broker knows its meaning (for example a limit of -1).
 */
const options: Readonly<
  Record<string, readonly [option: keyof AmqpQueue, fits: (value: unknown) => boolean]>
> = {
  'x-delivery-limit': ['deliveryLimit', isCount],
  'x-overflow': ['overflow', isText],
  'x-expires': ['expiresMs', isCount],
  'x-single-active-consumer': ['singleActiveConsumer', (value) => typeof value === 'boolean'],
}
const deadLetterOptions: Readonly<Record<string, string>> = {
  'x-dead-letter-exchange': 'exchange',
  'x-dead-letter-routing-key': 'routingKey',
  'x-dead-letter-strategy': 'strategy',
}

/** Converts those arguments to their equivalent options, so that the same checks and guarantees apply to both. */
export function withNamedArguments(queue: AmqpQueue): AmqpQueue {
  const given = queue.arguments ?? {}
  // The other dead-letter arguments need an exchange; without one the broker refuses them.
  const hasDeadLetter = queue.deadLetter !== undefined || isText(given['x-dead-letter-exchange'])
  const further: Record<string, unknown> = {}
  const named: Record<string, unknown> = {}
  const deadLetter: Record<string, unknown> = { ...queue.deadLetter }
  for (const [name, value] of Object.entries(given)) {
    const [option, fits] = options[name] ?? []
    const part = deadLetterOptions[name]
    if (option !== undefined && fits?.(value) === true) named[option] = value
    else if (part !== undefined && hasDeadLetter && isText(value)) deadLetter[part] = value
    else further[name] = value
  }
  return { ...queue, ...named, ...(hasDeadLetter ? { deadLetter } : {}), arguments: further }
}

/** The same topology, with {@link withNamedArguments} for each queue. */
export function withNamedQueueArguments(topology: AmqpTopology): AmqpTopology {
  const { queues } = topology
  return queues === undefined ? topology : { ...topology, queues: queues.map(withNamedArguments) }
}

/** Names of the queues whose delivery limit is an argument rather than the option. */
export function limitsInArguments({ queues = [] }: AmqpTopology): ReadonlySet<string> {
  return new Set(
    queues.filter((queue) => isCount(queue.arguments?.['x-delivery-limit'])).map(({ name }) => name),
  )
}
