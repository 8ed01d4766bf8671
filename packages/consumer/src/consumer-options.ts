import {
  OptionsError,
  type AnyMessageHandler,
  type Clock,
  type ErrorContext,
  type ErrorListener,
  type ContractOf,
  type FailureClassifier,
  type Logger,
  type RetryProfile,
  type Telemetry,
  type Transport,
  type TimeoutBudgetOptions,
} from '@litebus/core'
import {
  guardClassifier,
  isolateErrorListener,
  isolateLogger,
  isolateTelemetry,
  portRules,
  retryProfileFaults,
  checkTimeoutBudget,
  resolveTimeoutBudget,
  optional,
  resolveOptions,
  type OptionShape,
  type TransportCapabilities,
} from '@litebus/core/adapter'
import { checkDeadLetterHeaders, lossyLimitFaults, type DeadLetterHeaders } from '@litebus/delivery'
import { resolveDedup, type ConsumerDedupOptions, type ResolvedDedup } from './dedup-options.ts'

/** Options of {@link createConsumer}. */
export interface ConsumerOptions<TTransaction = unknown> {
  /** The broker. */
  readonly transport: Transport
  /** Queue, topic or subscription. */
  readonly source: string
  /** Handlers, one a contract and version. Transactional ones need `dedup`, whose transaction completes them. */
  readonly handlers: readonly AnyMessageHandler<TTransaction>[]
  /** Runs handlers once for each message id, as far as its store reaches. @defaultValue none */
  readonly dedup?: ConsumerDedupOptions<TTransaction>
  /** How failures are met. A profile that contradicts itself or the transport is refused. @defaultValue no retry */
  readonly retry?: RetryProfile
  /** Which headers dead-letter copies carry. @defaultValue all but those that may carry credentials */
  readonly deadLetterHeaders?: DeadLetterHeaders
  /** Most deliveries handled at a time. @defaultValue 1 */
  readonly concurrency?: number
  /** Deliveries that the broker may push ahead. @defaultValue concurrency */
  readonly prefetch?: number
  /** Largest body in bytes; 0 means no limit. @defaultValue 1 MiB */
  readonly maxMessageBytes?: number
  /** How long a handler may take, in milliseconds. @defaultValue 30 000 */
  readonly executionBudgetMs?: number
  /**
   * How long a handler may take to end after its signal has aborted, in milliseconds. Until then neither its retry nor the
   * next message of its key begins; one that never ends runs on beside them. @defaultValue 10 000
   */
  readonly abortWaitMs?: number
  /** How long a settlement may take, in milliseconds. @defaultValue 5000 */
  readonly settlementBudgetMs?: number
  /** How long the publish of a copy may take, in milliseconds. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /**
   * How long a delivery is held while its handoff fails, in milliseconds.
   * @defaultValue 20 minutes, or `maxHoldMs` of the source's capabilities where that is less
   */
  readonly holdLimitMs?: number
  /**
   * How many may be parked for `TIMEOUT` and `DEPENDENCY` before intake stands still instead; false: any number.
   * @defaultValue 10 at once, one more each 5 minutes and for each success, at most 10 saved up
   */
  readonly timeoutBudget?: TimeoutBudgetOptions | false
  /**
   * Deliveries after which a message is parked with code `DELIVERY_LIMIT_EXCEEDED`, where the broker counts, and on every
   * broker where `contractOf` throws for it. @defaultValue 20
   */
  readonly maxDeliveries?: number
  /**
   * Allows a source with a delivery limit and no dead-letter target, where the broker drops what comes too often.
   * @defaultValue false
   */
  readonly allowLossyLimit?: boolean
  /**
   * Names contract and identity of messages without headers of LiteBus: `fromCloudEvents()` and others of
   * `@litebus/core`, or a function of your own. @defaultValue such messages are parked
   */
  readonly contractOf?: ContractOf
  /** Whether tenant and idempotency key of the publisher count. @defaultValue false */
  readonly trustApplicationHeaders?: boolean
  /** Pause before a lost subscription is made again, in milliseconds. @defaultValue 5000 */
  readonly restartDelayMs?: number
  /** Hears of each error that is thrown for a message, for Sentry and the like. */
  readonly onError?: ErrorListener
  /** Names failures before the default classifier does. */
  readonly classifier?: FailureClassifier
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Where measurements go. @defaultValue nowhere */
  readonly telemetry?: Telemetry
  /** Time. @defaultValue the clock of the machine */
  readonly clock?: Clock
  /** Uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

const longestHoldMs = 20 * 60_000

const shape: OptionShape<ConsumerOptions> = {
  transport: portRules.transport,
  source: 'text',
  handlers: 'list',
  dedup: 'object?',
  retry: optional.kind('object?', {}),
  deadLetterHeaders: optional.kind('object?', {}),
  concurrency: optional.integer(1, { min: 1, max: 10_000 }),
  prefetch: optional.derived(
    optional.integer(undefined, { min: 1, max: 65_535 }),
    ({ concurrency }: ConsumerOptions) => concurrency,
  ),
  maxMessageBytes: optional.integer(1024 * 1024),
  executionBudgetMs: optional.duration(30_000, { min: 1 }),
  abortWaitMs: optional.duration(10_000),
  settlementBudgetMs: optional.duration(5000, { min: 1 }),
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  holdLimitMs: optional.derived(optional.duration(undefined), ({ transport, source }: ConsumerOptions) =>
    Math.min(longestHoldMs, transport.capabilitiesOf(source).maxHoldMs ?? longestHoldMs),
  ),
  maxDeliveries: optional.integer(20, { min: 1 }),
  allowLossyLimit: optional.any(false),
  contractOf: 'function?',
  trustApplicationHeaders: optional.any(false),
  timeoutBudget: 'any?',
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
  Omit<ConsumerOptions, 'classifier' | 'contractOf' | 'onError' | 'timeoutBudget' | 'dedup'>
> &
  Pick<ConsumerOptions, 'classifier' | 'contractOf'> & {
    readonly onError: (error: unknown, context: ErrorContext) => void
    readonly timeoutBudget: Required<TimeoutBudgetOptions> | undefined
    readonly dedup: ResolvedDedup | undefined
  }

/**
 * Fills in the defaults.
 *
 * @throws OptionsError naming every fault.
 */
export function resolveConsumerOptions(given: ConsumerOptions): ResolvedConsumerOptions {
  const { options, checks } = resolveOptions<ConsumerOptions, 'classifier' | 'contractOf' | 'onError'>(
    'consumer',
    given,
    {
      shape,
    },
  )
  const logger = isolateLogger(options.logger)
  const resolved: ResolvedConsumerOptions = {
    ...options,
    onError: isolateErrorListener(given.onError, logger),
    timeoutBudget: resolveTimeoutBudget(given.timeoutBudget),
    dedup: resolveDedup(checks, given.dedup, options),
  }
  checks.text('source', resolved.source)
  checks.that(
    !(resolved.prefetch < resolved.concurrency),
    `expected prefetch of at least concurrency (${String(resolved.concurrency)}), found ${String(resolved.prefetch)}: so many are never handled at a time`,
  )
  checks.that(
    given.timeoutBudget === undefined ||
      given.timeoutBudget === false ||
      typeof given.timeoutBudget === 'object',
    `expected timeoutBudget to be an object or false, found ${typeof given.timeoutBudget}`,
  )
  checkTimeoutBudget(checks, resolved.timeoutBudget)
  checkDeadLetterHeaders(checks, resolved.deadLetterHeaders)
  checks.that(
    resolved.retry.deadLetterDestination !== resolved.source,
    `expected deadLetterDestination other than the source, found ${resolved.source} for both: dead letters would come back`,
  )
  const capabilities = resolved.transport.capabilitiesOf(resolved.source)
  const { retryDestination, deadLetterDestination } = resolved.retry
  checks.that(
    retryDestination === undefined || retryDestination !== deadLetterDestination,
    `expected retryDestination other than deadLetterDestination, found ${String(retryDestination)} for both: nobody could tell what is to be tried again`,
  )
  const faults = [
    ...checks.faults,
    ...aheadFaults(resolved, capabilities),
    ...receiveOnlyFaults(resolved),
    ...retryProfileFaults(
      resolved.retry,
      capabilities,
      resolved.transport.capabilitiesOf(resolved.retry.retryDestination ?? resolved.source),
    ),
    ...lossyLimitFaults(resolved),
  ]
  if (faults.length > 0) throw new OptionsError('consumer', faults)
  const classifier = guardClassifier(resolved.classifier, { logger, clock: resolved.clock })
  return Object.freeze({
    ...resolved,
    logger,
    telemetry: isolateTelemetry(resolved.telemetry),
    ...(classifier === undefined ? {} : { classifier }),
  })
}

/**
 * Where a part of the stream cannot be paused, what failed is held where it is. Whatever makes it go back after all
 * would let everything that was pushed ahead overtake it, so that nothing may be.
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

/** A copy that no publish can ever deliver would stop all intake at the first failure. */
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
