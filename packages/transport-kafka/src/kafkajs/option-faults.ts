/** Consumer options that must be set through the corresponding transport option instead. */
const optionsOfTransport: Readonly<Record<string, string>> = {
  groupId: 'groupId',
  sessionTimeout: 'sessionTimeoutMs',
  heartbeatInterval: 'heartbeatIntervalMs',
  maxWaitTimeInMs: 'fetchMaxWaitMs',
}

/** Transport options that are subject to KafkaJS limits. */
interface JudgedOptions {
  readonly heartbeatIntervalMs: number
  readonly fetchMaxWaitMs: number
  readonly sessionTimeoutMs: number
  readonly consumerOptions: Readonly<Record<string, unknown>>
  readonly producerOptions: Readonly<Record<string, unknown>>
}

/** Lists the option values that KafkaJS cannot support. */
export function kafkaJsFaults(options: JudgedOptions): readonly string[] {
  const { consumerOptions, producerOptions } = options
  const faults = Object.entries(optionsOfTransport)
    .filter(([name]) => consumerOptions[name] !== undefined)
    .map(([name, own]) => `expected ${own} of the transport, found consumerOptions.${name}`)
  if (producerOptions['transactionalId'] !== undefined)
    faults.push('expected producerOptions without transactionalId: nothing is published in transactions')
  // Heartbeats are sent between fetches, and a fetch may wait for records and then as long again for buffer space.
  const silentMs = options.heartbeatIntervalMs + 2 * options.fetchMaxWaitMs
  const { rebalanceTimeout = 60_000 } = consumerOptions
  if (silentMs > Math.min(options.sessionTimeoutMs, Number(rebalanceTimeout)))
    faults.push(
      'expected heartbeatIntervalMs and twice fetchMaxWaitMs, for which a member is silent, to fit into sessionTimeoutMs ' +
        'and into consumerOptions.rebalanceTimeout',
    )
  if (consumerOptions['readUncommitted'] === true)
    faults.push('expected consumerOptions without readUncommitted: what may be aborted is not handed out')
  const { retries = 1 } = (producerOptions['retry'] ?? {}) as { readonly retries?: unknown }
  if (typeof retries !== 'number' || !(retries >= 1))
    faults.push('expected producerOptions.retry.retries to be at least 1: an idempotent producer repeats')
  return faults
}
