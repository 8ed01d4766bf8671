import type { SQSClient, SQSClientConfig } from '@aws-sdk/client-sqs'
import { OptionsError, type BackoffOptions, type Clock, type Headers, type Logger } from '@litebus/core'
import {
  backoffRule,
  defaultsOf,
  isolateLogger,
  optional,
  readLenientText,
  reconnectDefaults,
  resolveOptions,
  resolveReconnect,
  type DefaultedRule,
  type OptionShape,
  type OutboundMessage,
} from '@litebus/core/adapter'
import { wireHeaders } from '@litebus/core'

/** Options of {@link sqsTransport}. */
export interface SqsTransportOptions {
  /**
   * Options of the SDK's client, passed through: `region`, `endpoint`, `credentials` … A `requestHandler` needs sockets for
   * all receives that wait. @defaultValue none
   */
  readonly clientOptions?: SQSClientConfig
  /**
   * A client of one's own instead. It stays open when the transport closes, and it needs sockets for all receives that
   * wait beside its publishes. @defaultValue two clients of the transport's own
   */
  readonly client?: SQSClient
  /**
   * How long the queue hides a message after its last sign of life from here; it is extended for as long as the message is
   * held, so that handlers may take longer. After a crash the message comes again once this time is over. Whole seconds.
   * @defaultValue 30 000
   */
  readonly visibilityTimeoutMs?: number
  /** How long one receive waits for a message, in whole seconds. @defaultValue 20 000 */
  readonly receiveWaitMs?: number
  /** Most receives of one subscription at a time, while there is much to receive. @defaultValue 4 */
  readonly maxConcurrentReceives?: number
  /**
   * Most bytes of one message with its attributes. A queue with a lower `MaximumMessageSize` has that one.
   * @defaultValue 1 048 576
   */
  readonly maxMessageBytes?: number
  /** Most bytes of all messages of one request. @defaultValue 1 048 576 */
  readonly maxBatchBytes?: number
  /** Most publishing requests of one queue at a time. @defaultValue 16 */
  readonly maxConcurrentPublishes?: number
  /** How long a publish may take, waiting for its turn and for a throttled queue included. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /** How long one request may take, beside what a receive waits. @defaultValue 10 000 */
  readonly requestTimeoutMs?: number
  /**
   * Names whose message it is on a standard queue, so that one who sends much does not delay the others (fair queues);
   * undefined for nobody's. @defaultValue the tenant
   */
  readonly fairShareOf?: (message: OutboundMessage) => string | undefined
  /** How long URL and attributes of a queue are remembered. @defaultValue 300 000 */
  readonly metadataMaxAgeMs?: number
  /**
   * Pause between attempts to receive again, which never end.
   * @defaultValue `{ initialDelayMs: 100, multiplier: 2, maxDelayMs: 30_000, jitter: 'full' }`
   */
  readonly reconnect?: BackoffOptions
  /** How long a consumer looks for a queue that is gone before it fails. @defaultValue 30 000 */
  readonly missingSourceGraceMs?: number
  /**
   * How long a close waits for receives that are under way: what they bring goes back at once, and would come again only
   * after its visibility timeout otherwise. @defaultValue 1000
   */
  readonly closeTimeoutMs?: number
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Time. @defaultValue the system clock */
  readonly clock?: Clock
  /** Uniform in [0, 1), for jitter. @defaultValue Math.random */
  readonly random?: () => number
}

type Optional = 'client'

/** Options with their defaults filled in. */
export type ResolvedSqsOptions = Required<Omit<SqsTransportOptions, Optional>> &
  Pick<SqsTransportOptions, Optional>

const mebibyte = 1024 * 1024
const longestVisibilityMs = 12 * 3_600_000

const shape: OptionShape<SqsTransportOptions> = {
  clientOptions: optional.kind('object?', Object.freeze({})),
  client: { members: ['send', 'destroy'], optional: true },
  visibilityTimeoutMs: wholeSeconds(optional.duration(30_000, { min: 1000, max: longestVisibilityMs })),
  receiveWaitMs: wholeSeconds(optional.duration(20_000, { max: 20_000 })),
  maxConcurrentReceives: optional.integer(4, { min: 1 }),
  maxMessageBytes: optional.integer(mebibyte, { min: 1024 }),
  maxBatchBytes: optional.integer(mebibyte, { min: 1024 }),
  maxConcurrentPublishes: optional.integer(16, { min: 1 }),
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  requestTimeoutMs: optional.duration(10_000, { min: 1 }),
  fairShareOf: optional.kind('function?', tenantOf),
  metadataMaxAgeMs: optional.duration(300_000),
  reconnect: backoffRule(reconnectDefaults),
  missingSourceGraceMs: optional.duration(30_000),
  closeTimeoutMs: optional.duration(1000),
  logger: optional.logger,
  clock: optional.clock,
  random: optional.random,
}

/** Defaults of {@link SqsTransportOptions}. */
export const sqsTransportDefaults: Required<Omit<SqsTransportOptions, Optional>> = defaultsOf(
  shape,
) as Required<Omit<SqsTransportOptions, Optional>>

/** Fills in the defaults and reports every fault at once; no fault quotes options of the client. */
export function resolveSqsOptions(given: SqsTransportOptions): ResolvedSqsOptions {
  const { options, checks } = resolveOptions<SqsTransportOptions, Optional>('sqsTransport', given, { shape })
  checks.that(
    options.client === undefined || given.clientOptions === undefined,
    'expected either client or clientOptions, found both',
  )
  checks.that(
    options.maxMessageBytes <= options.maxBatchBytes,
    'expected maxBatchBytes to have room for maxMessageBytes',
  )
  if (checks.faults.length > 0) throw new OptionsError('sqsTransport', checks.faults)
  return { ...options, reconnect: resolveReconnect(options.reconnect), logger: isolateLogger(options.logger) }
}

function wholeSeconds(rule: DefaultedRule): DefaultedRule {
  return optional.where(rule, (ms: number) => ms % 1000 === 0, 'to be whole seconds')
}

function tenantOf({ headers }: { readonly headers: Headers }): string | undefined {
  return readLenientText(headers, wireHeaders.tenantId)
}
