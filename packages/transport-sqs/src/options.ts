import type { SQSClient, SQSClientConfig } from '@aws-sdk/client-sqs'
import { OptionsError, type BackoffOptions, type Clock, type Headers, type Logger } from '@litebus/core'
import {
  backoffRule,
  adoptableLogger,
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
   * Options passed to the SDK client: `region`, `endpoint`, `credentials` … A custom `requestHandler` needs enough
   * sockets for all concurrent long polls.
   * @defaultValue none
   */
  readonly clientOptions?: SQSClientConfig
  /**
   * Your own client, instead of `clientOptions`. It stays open when the transport closes, and needs enough sockets for
   * all concurrent long polls plus its publishes.
   * @defaultValue the transport creates two clients
   */
  readonly client?: SQSClient
  /**
   * Options of the SNS client that streams use, if they differ from those for SQS, such as a VPC `endpoint`.
   * @defaultValue `clientOptions`, or the region, credentials and endpoint of `client`; an SQS endpoint of AWS is not used
   */
  readonly snsClientOptions?: Readonly<Record<string, unknown>>
  /**
   * Visibility timeout of received messages, in milliseconds; must be whole seconds. It is extended for as long as a
   * message is held, so handlers may take longer. After a crash, the message is redelivered when the timeout expires.
   * @defaultValue 30 000
   */
  readonly visibilityTimeoutMs?: number
  /**
   * How long one receive waits for a message (long polling), in milliseconds; must be whole seconds.
   * @defaultValue 20 000
   */
  readonly receiveWaitMs?: number
  /** Maximum number of concurrent receives per subscription, used when there is a backlog. @defaultValue 4 */
  readonly maxConcurrentReceives?: number
  /**
   * Maximum message size in bytes, including attributes. If `MaximumMessageSize` of the queue or topic is lower, that applies.
   * @defaultValue 1 048 576; for an SNS topic, 262 144
   */
  readonly maxMessageBytes?: number
  /** Maximum total size of the messages in one request, in bytes. @defaultValue 1 048 576 */
  readonly maxBatchBytes?: number
  /** Maximum number of concurrent publish requests per queue. @defaultValue 16 */
  readonly maxConcurrentPublishes?: number
  /**
   * How long a publish may take, including the wait for a free request slot and for throttling to end.
   * @defaultValue 30 000
   */
  readonly publishTimeoutMs?: number
  /** How long one request may take, in addition to the long-poll wait of a receive. @defaultValue 10 000 */
  readonly requestTimeoutMs?: number
  /**
   * Returns the fair-queue group of a message on a standard queue, so that a high-volume sender does not delay the
   * others; undefined for no group.
   * @defaultValue the tenant
   */
  readonly fairShareOf?: (message: OutboundMessage) => string | undefined
  /** How long a queue's URL and attributes are cached. @defaultValue 300 000 */
  readonly metadataMaxAgeMs?: number
  /**
   * Backoff between attempts to resume receiving. The consumer retries indefinitely.
   * @defaultValue `{ initialDelayMs: 100, multiplier: 2, maxDelayMs: 30_000, jitter: 'full' }`
   */
  readonly reconnect?: BackoffOptions
  /** How long a consumer waits for a missing queue to reappear before it fails. @defaultValue 30 000 */
  readonly missingSourceGraceMs?: number
  /**
   * How long a close waits for in-flight receives, so that it can return their messages to the queue immediately.
   * Otherwise these are redelivered only after their visibility timeout.
   * @defaultValue 1000
   */
  readonly closeTimeoutMs?: number
  /** Where log lines go. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
  /** Random number source for jitter, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

type Optional = 'client' | 'snsClientOptions'

/** Options with their defaults filled in. */
export type ResolvedSqsOptions = Required<Omit<SqsTransportOptions, Optional>> &
  Pick<SqsTransportOptions, Optional> & {
    /** `maxMessageBytes` as given, since topics have a lower default. */
    readonly maxTopicBytes?: number | undefined
  }

const mebibyte = 1024 * 1024
const longestVisibilityMs = 12 * 3_600_000

const shape: OptionShape<SqsTransportOptions> = {
  clientOptions: optional.kind('object?', Object.freeze({})),
  client: { members: ['send', 'destroy'], optional: true },
  snsClientOptions: 'object?',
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
  return {
    ...options,
    maxTopicBytes: given.maxMessageBytes,
    reconnect: resolveReconnect(options.reconnect),
    logger: adoptableLogger(given.logger),
  }
}

function wholeSeconds(rule: DefaultedRule): DefaultedRule {
  return optional.where(rule, (ms: number) => ms % 1000 === 0, 'to be whole seconds')
}

function tenantOf({ headers }: { readonly headers: Headers }): string | undefined {
  return readLenientText(headers, wireHeaders.tenantId)
}
