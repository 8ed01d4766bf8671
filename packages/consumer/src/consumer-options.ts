import {
  OptionsError,
  type AnyMessageHandler,
  type Clock,
  type EncryptionOptions,
  type ErrorContext,
  type ErrorListener,
  type ContractOf,
  type FailureClassifier,
  type Logger,
  type RetryProfile,
  type Telemetry,
  type Transport,
} from '@litebus/core'
import {
  isolateTelemetry,
  backoffDelayMs,
  optional,
  required,
  resolveOptions,
  type OptionShape,
  type TransportCapabilities,
} from '@litebus/core/adapter'
import {
  isolateErrorListener,
  isolateLogger,
  portRules,
  retryProfileFaults,
  defaultAttempts,
  noTimeoutBudget,
  resolveRetryProfile,
  encryptionRule,
} from '@litebus/core/internal'
import type { DeadLetterHeaders } from '@litebus/delivery'
import {
  copyPlaceFaults,
  deadLetterHeadersRule,
  lossyLimitFaults,
  trustFaults,
  type CopyPlaces,
} from '@litebus/delivery/internal'
import { guardClassifier } from '@litebus/processing/internal'
import { assumedCapabilities } from './assumed-capabilities.ts'
import { resolveDedup, type ConsumerDedupOptions, type ResolvedDedup } from './dedup-options.ts'
import { ignoredOptionFaults } from './ignored-options.ts'

/** Options of {@link createConsumer}. */
export interface ConsumerOptions<TTransaction = unknown> {
  /** The broker. */
  readonly transport: Transport
  /** Queue, topic or subscription. */
  readonly source: string
  /**
   * One handler per contract and version. Transactional handlers need `dedup`, whose transaction marks the message as
   * handled.
   */
  readonly handlers: readonly AnyMessageHandler<TTransaction>[]
  /** Runs the handler once per message id, within the guarantees of the deduplication store. @defaultValue none */
  readonly dedup?: ConsumerDedupOptions<TTransaction>
  /**
   * How failures are handled. A profile that conflicts with itself or with the transport is rejected.
   * @defaultValue no retry
   */
  readonly retry?: RetryProfile
  /** Which headers dead-letter copies keep. @defaultValue all except those that may contain credentials */
  readonly deadLetterHeaders?: DeadLetterHeaders
  /** Maximum number of deliveries handled concurrently. @defaultValue 1 */
  readonly concurrency?: number
  /**
   * Maximum number of unsettled deliveries that the broker may send. An ordered RabbitMQ quorum queue has a fixed prefetch.
   * @defaultValue concurrency; on an SQS FIFO queue about ten times that, up to 100
   */
  readonly prefetch?: number
  /** Largest body in bytes; 0 means no limit. @defaultValue 1 MiB */
  readonly maxMessageBytes?: number
  /** How long a handler may take, in milliseconds. @defaultValue 30 000 */
  readonly executionBudgetMs?: number
  /**
   * How long to wait for a handler to finish after its signal is aborted, in milliseconds. Its retry and the next
   * message of its ordering key wait that long; a handler that is still running then overlaps with them.
   * @defaultValue 10 000
   */
  readonly abortWaitMs?: number
  /** How long a settlement may take, in milliseconds. @defaultValue 5000 */
  readonly settlementBudgetMs?: number
  /** How long publishing a retry or dead-letter copy may take, in milliseconds. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /**
   * How long the consumer may hold a delivery before it requeues it, in milliseconds. It holds one during the delay of a
   * retry or `postpone`, and while the handoff to a retry or dead-letter destination keeps failing.
   * @defaultValue 20 minutes, or `maxHoldMs` of the source's capabilities if that is less
   */
  readonly holdLimitMs?: number
  /**
   * Number of deliveries after which a message is dead-lettered with code `DELIVERY_LIMIT_EXCEEDED`. Applies on brokers
   * that count deliveries, and on every broker to messages for which `contractOf` throws.
   * @defaultValue 20, or as many as the retries need
   */
  readonly maxDeliveries?: number
  /**
   * Allows a source with a delivery limit and no dead-letter target. The broker then drops messages that exceed the
   * limit.
   * @defaultValue false
   */
  readonly allowLossyLimit?: boolean
  /**
   * Determines the contract and identity of messages without LiteBus headers. Use a mapper from `@litebus/core`, such
   * as `fromCloudEvents()`, or your own function.
   * @defaultValue such messages are dead-lettered
   */
  readonly contractOf?: ContractOf
  /** Decrypts messages. Retries and dead letters stay encrypted. @defaultValue none */
  readonly encryption?: EncryptionOptions
  /** Whether to trust the tenant and idempotency key that the publisher set in the headers. @defaultValue false */
  readonly trustApplicationHeaders?: boolean
  /**
   * Whether to keep (`true`) or drop (`false`) the tenant that the publisher set.
   * @defaultValue true with `trustApplicationHeaders`; otherwise a message with a tenant becomes a dead letter
   */
  readonly trustTenant?: boolean
  /** Delay before resubscribing after a subscription is lost, in milliseconds. @defaultValue 5000 */
  readonly restartDelayMs?: number
  /** Called with each error thrown for a message, for example to report it to Sentry. */
  readonly onError?: ErrorListener
  /** Classifies failures; takes precedence over the default classifier. */
  readonly classifier?: FailureClassifier
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Receives metrics and spans. @defaultValue none */
  readonly telemetry?: Telemetry
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
  /** Random number source, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

const longestHoldMs = 20 * 60_000

const shape: OptionShape<ConsumerOptions> = {
  transport: portRules.transport,
  source: required.text,
  handlers: 'list',
  dedup: 'object?',
  retry: optional.kind('object?', {}),
  deadLetterHeaders: deadLetterHeadersRule,
  concurrency: optional.nullable(optional.integer(1, { min: 1, max: 10_000 })),
  prefetch: optional.derived(optional.integer(undefined, { min: 1, max: 65_535 }), defaultPrefetch),
  maxMessageBytes: optional.integer(1024 * 1024),
  executionBudgetMs: optional.nullable(optional.duration(30_000, { min: 1 })),
  abortWaitMs: optional.duration(10_000),
  settlementBudgetMs: optional.duration(5000, { min: 1 }),
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  holdLimitMs: optional.derived(optional.duration(undefined), ({ transport, source }: ConsumerOptions) =>
    Math.min(longestHoldMs, transport.capabilitiesOf(source).maxHoldMs ?? longestHoldMs),
  ),
  maxDeliveries: optional.integer(20, { min: 1 }),
  allowLossyLimit: optional.any(false),
  contractOf: 'function?',
  encryption: encryptionRule,
  trustApplicationHeaders: optional.any(false),
  trustTenant: 'boolean?',
  ...noTimeoutBudget,
  restartDelayMs: optional.duration(5000),
  onError: 'function?',
  classifier: 'function?',
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
  random: optional.random,
}

/** Options with every default filled in. */
export type ResolvedConsumerOptions = Required<
  Omit<ConsumerOptions, 'classifier' | 'contractOf' | 'encryption' | 'trustTenant' | 'onError' | 'dedup'>
> &
  Pick<ConsumerOptions, 'classifier' | 'contractOf' | 'encryption' | 'trustTenant'> & {
    readonly onError: (error: unknown, context: ErrorContext) => void
    readonly dedup: ResolvedDedup | undefined
  }

/**
 * Fills in the defaults.
 *
 * @throws OptionsError naming every fault.
 */
export function resolveConsumerOptions(given: ConsumerOptions): ResolvedConsumerOptions {
  const { options, checks } = resolveOptions<
    ConsumerOptions,
    'classifier' | 'contractOf' | 'encryption' | 'trustTenant' | 'onError'
  >('consumer', given, {
    shape,
  })
  const logger = isolateLogger(options.logger)
  const resolved: ResolvedConsumerOptions = {
    ...options,
    onError: isolateErrorListener(given.onError, logger),
    maxDeliveries: given.maxDeliveries ?? Math.max(options.maxDeliveries, deliveriesOfRetries(options.retry)),
    dedup: resolveDedup(checks, given.dedup, options),
  }
  checks.that(
    !(resolved.prefetch < resolved.concurrency),
    `expected prefetch of at least concurrency (${String(resolved.concurrency)}), found ${String(resolved.prefetch)}: so many are never handled at a time`,
  )
  checks.that(
    resolved.retry.deadLetterDestination !== resolved.source,
    `expected deadLetterDestination other than the source, found ${resolved.source} for both: dead letters would come back`,
  )
  const capabilities = assumedCapabilities(resolved).capabilitiesOf(resolved.source)
  const { retryDestination, deadLetterDestination } = resolved.retry
  checks.that(
    retryDestination === undefined || retryDestination !== deadLetterDestination,
    `expected retryDestination other than deadLetterDestination, found ${String(retryDestination)} for both: nobody could tell what is to be tried again`,
  )
  const faults = [
    ...checks.faults,
    ...aheadFaults(resolved, capabilities),
    ...overtakingFaults(resolved, capabilities),
    ...receiveOnlyFaults(resolved),
    ...copyPlaceFaults(resolved, copyPlacesOf(resolved)),
    ...ignoredOptionFaults(resolved),
    ...trustFaults(resolved),
    ...retryProfileFaults(
      resolved.retry,
      capabilities,
      resolved.transport.capabilitiesOf(resolved.retry.retryDestination ?? resolved.source),
    ),
    ...lossyLimitFaults(resolved),
  ]
  if (faults.length > 0) throw new OptionsError('consumer', faults)
  if (given.holdLimitMs === undefined) warnOfShortHold(resolved, logger)
  const classifier = guardClassifier(resolved.classifier, { logger, clock: resolved.clock })
  return Object.freeze({
    ...resolved,
    logger,
    telemetry: isolateTelemetry(resolved.telemetry),
    ...(classifier === undefined ? {} : { classifier }),
  })
}

/** A retry that returns its message to the broker uses a delivery. */
function deliveriesOfRetries({ mode, ordering, maxAttempts }: RetryProfile): number {
  return maxAttempts ?? (mode === 'pausePartition' || ordering === 'preserve' ? defaultAttempts.inOutage : 0)
}

/** The destinations of copies, by the name of their option. */
export function copyPlacesOf({ retry }: Pick<ResolvedConsumerOptions, 'retry'>): CopyPlaces {
  return {
    'retry.deadLetterDestination': retry.deadLetterDestination,
    'retry.retryDestination': retry.retryDestination,
  }
}

/** Messages that wait behind the first of their key use up the prefetch, so it has to cover a run of them per handler. */
function defaultPrefetch({ transport, source, concurrency = 1 }: ConsumerOptions): number {
  const { keyRunLength = 1 } = transport.capabilitiesOf(source)
  if (keyRunLength === 1) return concurrency
  return Math.max(concurrency, Math.min(100, (concurrency - 1) * keyRunLength + 1))
}

/**
 * If the transport cannot pause a partition, a failed delivery is held in the consumer. Should it be requeued after
 * all, prefetched messages would overtake it, so preserving order requires a concurrency and prefetch of 1.
 */
function aheadFaults(
  { retry, concurrency, prefetch }: Pick<ResolvedConsumerOptions, 'retry' | 'concurrency' | 'prefetch'>,
  { pausable }: Pick<TransportCapabilities, 'pausable'>,
): readonly string[] {
  if (retry.ordering !== 'preserve' || pausable) return []
  return Object.entries({ concurrency, prefetch }).flatMap(([name, value]) =>
    value === 1
      ? []
      : [
          `ordering 'preserve' contradicts ${name} ${String(value)} where the transport capability pausable is false: expected 1, since what was pushed ahead would overtake what goes back`,
        ],
  )
}

/** A delayed copy goes behind the later messages of its key, which only the application can allow. */
function overtakingFaults(
  { retry, source }: Pick<ResolvedConsumerOptions, 'retry' | 'source'>,
  { orderedStream }: Pick<TransportCapabilities, 'orderedStream'>,
): readonly string[] {
  if (retry.mode !== 'brokerDelayed' || retry.ordering !== undefined || !orderedStream) return []
  return [
    `expected retries that keep the order of ${source}, found mode 'brokerDelayed', in which later messages of a key overtake a retry: set retry.mode to 'inline', or retry.ordering to 'allowReorder'`,
  ]
}

/**
 * Rejects receive-only destinations: a copy could never be published there, so the first failure would stop all intake.
 */
function receiveOnlyFaults({
  transport,
  source,
  retry,
}: Pick<ResolvedConsumerOptions, 'transport' | 'source' | 'retry'>): readonly string[] {
  const {
    mode,
    deadLetterDestination,
    retryDestination = mode === 'brokerDelayed' ? source : undefined,
  } = retry
  return Object.entries({ retryDestination, deadLetterDestination }).flatMap(([option, place]) =>
    typeof place === 'string' && transport.capabilitiesOf(place).receiveOnly === true
      ? [
          `expected a place that takes copies, found ${place} with the transport capability receiveOnly: name a queue in retry.${option}`,
        ]
      : [],
  )
}

/** A consumer holds a delivery for the part of a delay that the broker does not apply. */
function warnOfShortHold(
  { retry, holdLimitMs, transport, source }: ResolvedConsumerOptions,
  logger: Logger,
): void {
  const { mode, maxAttempts, backoff, retryDestination = source } = resolveRetryProfile(retry)
  if (maxAttempts < 2 || retry.backoff === undefined || mode === 'pausePartition') return
  const delayMs = backoffDelayMs(maxAttempts - 1, { ...backoff, jitter: 'none' }, () => 0)
  const isCopied = mode === 'brokerDelayed' || mode === 'retryDestination'
  const onBrokerMs = isCopied ? transport.capabilitiesOf(retryDestination).maxDelayMs : 0
  if (delayMs > holdLimitMs + onBrokerMs)
    logger.warn(
      'retry.backoff exceeds the time for which a delivery is held, so retries can come early: set holdLimitMs, or use an inbox',
      { source, delayMs, holdLimitMs },
    )
}
