import { OptionsError, type MessageContract, type MessageStore, type Transport } from '@litebus/core'
import {
  groupRule,
  isolateTelemetry,
  optional,
  rangeFaults,
  resolveOptions,
  withDefaults,
  type OptionShape,
} from '@litebus/core/adapter'
import {
  createContractRegistry,
  isolateLogger,
  portRules,
  storeRule,
  encryptionRule,
  unsetFilterFaults,
} from '@litebus/core/internal'
import type { Dispatcher, Processor, ProcessorTuning } from '@litebus/processing'
import {
  cipherOf,
  processorStoreRule,
  processorTuningShape,
  createWiredProcessor,
  type ProcessorWiring,
} from '@litebus/processing/internal'
import { breakerShape, resolveBreakerOptions, type CircuitBreakerOptions } from './breaker-options.ts'
import type { RoutingOptions } from './route.ts'
import { createTransportDispatcher } from './transport-dispatcher.ts'

/** Options of {@link createOutboxProcessor}: exactly one of `transport` and `dispatcher`. */
export interface OutboxProcessorOptions<TTransaction> extends Omit<ProcessorTuning, 'finalErrors'> {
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

const routingShape: OptionShape<RoutingOptions> = { resolve: 'function?', forTenant: 'function?' }

const ownShape: OptionShape<Omit<OutboxProcessorOptions<never>, keyof ProcessorTuning>> = {
  store: storeRule('outbox', processorStoreRule),
  transport: { ...portRules.transport, optional: true },
  dispatcher: { members: ['dispatch'], optional: true },
  routing: groupRule(routingShape),
  contentType: 'text?',
  publishTimeoutMs: optional.where(
    optional.derived(optional.any(undefined), ({ leaseMs }: Tuned) => Math.min(30_000, leaseMs / 2)),
    (timeoutMs: number, { leaseMs }: Tuned) => timeoutMs > 0 && timeoutMs < leaseMs,
    ({ leaseMs }: Tuned) => `above 0 and below leaseMs (${String(leaseMs)})`,
  ),
  validate: 'list?',
  circuitBreaker: groupRule(breakerShape),
}

const shape: OptionShape<OutboxProcessorOptions<never>> = {
  ...processorTuningShape,
  // These two have other defaults with a transport. The processor checks their ranges.
  concurrency: optional.derived(optional.any(undefined), ({ transport, batchSize }: Tuned) =>
    transport === undefined ? undefined : Math.min(2 * batchSize, 10_000),
  ),
  onHookFailure: optional.derived(optional.any(undefined), ({ transport }: Tuned) =>
    transport === undefined ? undefined : 'completeDespiteHookFailure',
  ),
  ...ownShape,
}

type Optional =
  'encryption' | 'transport' | 'dispatcher' | 'routing' | 'contentType' | 'validate' | 'circuitBreaker'

/**
 * Builds the processor that publishes enqueued messages. With a transport, two batches are in flight at a time
 * (`concurrency` defaults to twice `batchSize`, at most 10 000): one is leased and sent while the other waits for its
 * confirms. By default, a failing `afterDispatch` hook does not dead-letter a message that the broker has confirmed.
 *
 * @throws OptionsError when the store is not an outbox, there is no dispatcher or more than one, or options are not
 * valid.
 */
export function createOutboxProcessor<TTransaction>(given: OutboxProcessorOptions<TTransaction>): Processor {
  return createWiredOutboxProcessor(given, {})
}

/** Like `createOutboxProcessor`, with the settings that only a bus can make. */
export function createWiredOutboxProcessor<TTransaction>(
  given: OutboxProcessorOptions<TTransaction>,
  wiring: ProcessorWiring,
): Processor {
  const { options } = resolveOptions<typeof given, Optional>('outbox processor', given, { shape })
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
  // The processor reports the range faults of its own options, under its own name.
  const faults = rangeFaults('', options, { ...ownShape, encryption: encryptionRule })
  if ((transport === undefined) === (dispatcher === undefined)) {
    faults.push(
      `expected exactly one of transport and dispatcher, found ${transport === undefined ? 'none' : 'both'}`,
    )
  }
  faults.push(...unsetFilterFaults(given, ['tenants', 'contracts']))
  if (faults.length > 0) throw new OptionsError('outbox processor', faults)
  if (transport === undefined)
    return createWiredProcessor({ ...tuning, dispatcher: dispatcher as Dispatcher }, wiring)

  const cipher = cipherOf(tuning.encryption, tuning.clock).logTo(tuning.logger)
  const { degradedBy, ...publishing } = createTransportDispatcher({
    ...withDefaults(routing ?? {}, routingShape),
    transport,
    cipher,
    validate: validate === undefined ? undefined : createContractRegistry(validate),
    contentType,
    publishTimeoutMs,
    maxBatch: 1000,
    breaker: resolveBreakerOptions(circuitBreaker),
    telemetry: isolateTelemetry(tuning.telemetry),
    clock: tuning.clock,
    random: tuning.random,
    logger: isolateLogger(tuning.logger),
  })
  const processor = createWiredProcessor(
    {
      ...tuning,
      ...(tuning.encryption && { encryption: cipher }),
      dispatcher: publishing,
    },
    wiring,
  )
  return Object.assign(processor, { degradedBy })
}
