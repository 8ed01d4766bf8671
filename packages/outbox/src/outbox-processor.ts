import { OptionsError, type MessageContract, type MessageStore, type Transport } from '@litebus/core'
import {
  createContractRegistry,
  isolateLogger,
  isolateTelemetry,
  optional,
  optionFaults,
  portRules,
  rangeFaults,
  readOptions,
  withDefaults,
  type OptionShape,
} from '@litebus/core/adapter'
import {
  createProcessor,
  processorStoreRule,
  processorTuningShape,
  type Dispatcher,
  type Processor,
  type ProcessorTuning,
} from '@litebus/processing'
import { resolveBreakerOptions, type CircuitBreakerOptions } from './breaker-options.ts'
import type { RoutingOptions } from './route.ts'
import { createTransportDispatcher } from './transport-dispatcher.ts'

/** Options of {@link createOutboxProcessor}: exactly one of `transport` and `dispatcher`. */
export interface OutboxProcessorOptions<TTransaction> extends ProcessorTuning {
  /** The outbox store of a storage. */
  readonly store: MessageStore<TTransaction>
  /** The broker to publish to. */
  readonly transport?: Transport
  /** Dispatches in this process instead of publishing. */
  readonly dispatcher?: Dispatcher
  /** Chooses the destination of each message. @defaultValue topic, else contract name */
  readonly routing?: RoutingOptions
  /**
   * MIME type of all bodies.
   * @defaultValue that of the serializer of each message's contract, else 'application/json'
   */
  readonly contentType?: string
  /**
   * How long a publish may take, in milliseconds; less than the lease.
   * @defaultValue 30 000, at most half of the lease
   */
  readonly publishTimeoutMs?: number
  /** Contracts against which payloads are validated before they are published. @defaultValue no validation */
  readonly validate?: readonly MessageContract<unknown>[]
  /** When the circuit breaker of a failing destination opens, and how the destination is probed. */
  readonly circuitBreaker?: CircuitBreakerOptions
}

type Tuned = Required<ProcessorTuning> & Pick<OutboxProcessorOptions<never>, 'transport'>

const shape: OptionShape<OutboxProcessorOptions<never>> = {
  ...processorTuningShape,
  // These two have other defaults with a transport. The processor checks their ranges.
  concurrency: optional.derived(optional.any(undefined), ({ transport, batchSize }: Tuned) =>
    transport === undefined ? undefined : Math.min(2 * batchSize, 10_000),
  ),
  onHookFailure: optional.derived(optional.any(undefined), ({ transport }: Tuned) =>
    transport === undefined ? undefined : 'completeDespiteHookFailure',
  ),
  store: processorStoreRule,
  transport: { ...portRules.transport, optional: true },
  dispatcher: { members: ['dispatch'], optional: true },
  routing: 'object?',
  contentType: 'text?',
  publishTimeoutMs: optional.where(
    optional.derived(optional.any(undefined), ({ leaseMs }: Tuned) => Math.min(30_000, leaseMs / 2)),
    (timeoutMs: number, { leaseMs }: Tuned) => timeoutMs > 0 && timeoutMs < leaseMs,
    ({ leaseMs }: Tuned) => `above 0 and below leaseMs (${String(leaseMs)})`,
  ),
  validate: 'list?',
  circuitBreaker: 'object?',
}

type Optional = 'transport' | 'dispatcher' | 'routing' | 'contentType' | 'validate' | 'circuitBreaker'

const routingShape: OptionShape<RoutingOptions> = { resolve: 'function?', forTenant: 'function?' }

/**
 * Builds the processor that publishes enqueued messages. With a transport, two batches are in flight at a time
 * (`concurrency` defaults to twice `batchSize`, at most 10 000): one is leased and sent while the other waits for its
 * confirms. By default, a failing `afterDispatch` hook does not dead-letter a message that the broker has confirmed.
 *
 * @throws OptionsError when the store is not an outbox, there is no dispatcher or more than one, or options are not
 * valid.
 */
export function createOutboxProcessor<TTransaction>(given: OutboxProcessorOptions<TTransaction>): Processor {
  const options: Required<Omit<typeof given, Optional>> & Pick<typeof given, Optional> = withDefaults<
    typeof given
  >(readOptions('outbox processor', given, { shape }), shape)
  const {
    transport,
    dispatcher,
    routing,
    contentType,
    publishTimeoutMs,
    validate,
    circuitBreaker,
    ...tuning
  } = options
  const breaker = resolveBreakerOptions(circuitBreaker)
  const faults = [...breaker.faults, ...optionFaults('routing.', routing ?? {}, { shape: routingShape })]
  if (tuning.store.axis !== 'outbox') {
    faults.push(`expected the outbox face of a store, found the ${tuning.store.axis}`)
  }
  if ((transport === undefined) === (dispatcher === undefined)) {
    faults.push(
      `expected exactly one of transport and dispatcher, found ${transport === undefined ? 'none' : 'both'}`,
    )
  }
  // The processor checks the ranges of its own options.
  faults.push(...rangeFaults('', options, { publishTimeoutMs: shape.publishTimeoutMs }))
  if (faults.length > 0) throw new OptionsError('outbox processor', faults)
  if (transport === undefined) return createProcessor({ ...tuning, dispatcher: dispatcher as Dispatcher })

  return createProcessor({
    ...tuning,
    dispatcher: createTransportDispatcher({
      ...readOptions('outbox processor', routing ?? {}, { shape: routingShape }),
      transport,
      validate: validate === undefined ? undefined : createContractRegistry(validate),
      contentType,
      publishTimeoutMs,
      maxBatch: 1000,
      breaker,
      telemetry: isolateTelemetry(tuning.telemetry),
      clock: tuning.clock,
      random: tuning.random,
      logger: isolateLogger(tuning.logger),
    }),
  })
}
