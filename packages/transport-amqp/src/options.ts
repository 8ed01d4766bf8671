import { OptionsError, type BackoffOptions, type Clock, type Logger, type Telemetry } from '@litebus/core'
import {
  backoffRule,
  adoptableLogger,
  isolateTelemetry,
  optional,
  reconnectDefaults,
  resolveOptions,
  resolveReconnect,
  unquoted,
  type OptionShape,
  type OutboundMessage,
} from '@litebus/core/adapter'
import type { AmqpDriverConnection } from './driver.ts'
import { topologyFaults } from './topology/check-topology.ts'
import { limitsInArguments, withNamedQueueArguments } from './topology/named-arguments.ts'
import type { AmqpQueue, AmqpTopology } from './topology/topology.ts'

/** The role of a connection. A transport has both, so that a blocked publisher cannot hold up acknowledgements. */
export type AmqpConnectionRole = 'publish' | 'consume'

/** AMQP properties that have no equivalent in a LiteBus message. */
export interface AmqpPublishProperties {
  /** Priority, 0 to 255, for queues with `maxPriority`. */
  readonly priority?: number
  /** Time to live of this message, in milliseconds. Not applied to dead letters and delayed messages. */
  readonly expirationMs?: number
  /** `type` property. */
  readonly type?: string
  /** `app-id` property. */
  readonly appId?: string
  /** `correlation-id` property. */
  readonly correlationId?: string
  /** `reply-to` property. */
  readonly replyTo?: string
  /** Whether the broker writes the message to disk. @defaultValue true */
  readonly persistent?: boolean
}

/** Options of {@link amqpTransport}. Exactly one of `url`, `connection` and `connect` is required. */
export interface AmqpTransportOptions {
  /** `amqp://` or `amqps://` URL with credentials and virtual host. */
  readonly url?: string | undefined
  /** Connection options of amqplib instead of a URL: hostname, port, username, password, vhost, frameMax … */
  readonly connection?: Readonly<Record<string, unknown>>
  /** Socket options of amqplib, passed through untouched: TLS, credentials, noDelay, clientProperties … */
  readonly socketOptions?: Readonly<Record<string, unknown>>
  /** Opens a connection, instead of `url` and `connection`; called again for every reconnect. */
  readonly connect?: (role: AmqpConnectionRole) => Promise<AmqpDriverConnection>
  /** Heartbeat interval in seconds, unless the URL or the connection options set one. @defaultValue 10 */
  readonly heartbeatSeconds?: number
  /** Timeout for each connection attempt, and for each response from the broker. @defaultValue 10 000 */
  readonly connectTimeoutMs?: number
  /**
   * Backoff between connection attempts. The transport retries indefinitely.
   * @defaultValue `{ initialDelayMs: 100, multiplier: 2, maxDelayMs: 30_000, jitter: 'full' }`
   */
  readonly reconnect?: BackoffOptions
  /** The exchanges, queues and bindings to declare or verify. @defaultValue nothing is declared or checked */
  readonly topology?: AmqpTopology
  /** Maximum number of unconfirmed publishes. @defaultValue 1000 */
  readonly publishWindow?: number
  /**
   * Maximum total body size of unconfirmed publishes, in bytes. A single message may exceed it.
   * @defaultValue 33 554 432
   */
  readonly publishWindowBytes?: number
  /**
   * How long a publish may take, including the wait for a connection and for room in the publish window.
   * @defaultValue 30 000
   */
  readonly publishTimeoutMs?: number
  /** Maximum message size in bytes; larger messages are rejected without being sent. @defaultValue 16 777 216 */
  readonly maxMessageBytes?: number
  /** Further AMQP properties of a publish, such as its priority. @defaultValue none */
  readonly properties?: (message: OutboundMessage) => AmqpPublishProperties
  /** How long a consumer waits for a missing queue to reappear before it fails. @defaultValue 30 000 */
  readonly missingSourceGraceMs?: number
  /** How long a paused subscription holds its deliveries before it requeues them. @defaultValue 1 200 000 */
  readonly pausedHoldMs?: number
  /** Timeout for gracefully closing a channel or connection. @defaultValue 5000 */
  readonly closeTimeoutMs?: number
  /** Where log lines go. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
  /** Receives metrics and spans. @defaultValue none */
  readonly telemetry?: Telemetry
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
  /** Random number source for jitter, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

/** Options without a default. */
type Optional = 'url' | 'connection' | 'connect'

/** Options with their defaults filled in. */
export type ResolvedAmqpOptions = Required<Omit<AmqpTransportOptions, Optional>> &
  Pick<AmqpTransportOptions, Optional> & {
    /** Queues whose delivery limit was given in `arguments`. */
    readonly limitsInArguments: ReadonlySet<string>
    /** The queues and stream exchanges of services, which `topologyOf` adds. */
    readonly services: { readonly queues: Map<string, AmqpQueue>; readonly streams: Set<string> }
  }

const shape: OptionShape<AmqpTransportOptions> = {
  url: optional.checked(optional.kind('text?', undefined), (checks, name, url: string) => {
    const fault = urlFault(unquoted(url))
    if (fault !== undefined) checks.faults.push(`expected ${name} ${fault}`)
  }),
  connection: 'object?',
  socketOptions: optional.kind('object?', Object.freeze({})),
  connect: 'function?',
  heartbeatSeconds: optional.integer(10, { min: 0, max: 65_535 }),
  connectTimeoutMs: optional.duration(10_000, { min: 1 }),
  reconnect: backoffRule(reconnectDefaults),
  topology: optional.checked(
    optional.kind('object?', Object.freeze({})),
    (checks, _name, topology: AmqpTopology) => checks.faults.push(...topologyFaults(topology)),
  ),
  publishWindow: optional.integer(1000, { min: 1 }),
  publishWindowBytes: optional.integer(32 * 1024 * 1024, { min: 1 }),
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  maxMessageBytes: optional.integer(16 * 1024 * 1024, { min: 1 }),
  properties: optional.kind('function?', () => ({})),
  missingSourceGraceMs: optional.duration(30_000),
  pausedHoldMs: optional.duration(20 * 60_000),
  closeTimeoutMs: optional.duration(5000, { min: 1 }),
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
  random: optional.random,
}

/** Fills in the defaults and reports every fault at once; no fault quotes a URL. */
export function resolveAmqpOptions(given: AmqpTransportOptions): ResolvedAmqpOptions {
  const { options: resolved, checks } = resolveOptions<AmqpTransportOptions, Optional>(
    'amqpTransport',
    given,
    { shape },
  )
  const targets = [resolved.url, resolved.connection, resolved.connect].filter((way) => way !== undefined)
  checks.that(
    targets.length === 1,
    `expected exactly one of url, connection and connect, found ${String(targets.length)}`,
  )
  if (checks.faults.length > 0) throw new OptionsError('amqpTransport', checks.faults)
  return {
    ...resolved,
    url: resolved.url && unquoted(resolved.url),
    topology: withNamedQueueArguments(resolved.topology),
    limitsInArguments: limitsInArguments(resolved.topology),
    services: { queues: new Map(), streams: new Set() },
    logger: adoptableLogger(given.logger),
    telemetry: isolateTelemetry(resolved.telemetry),
    reconnect: resolveReconnect(resolved.reconnect),
  }
}

function urlFault(text: string): string | undefined {
  const expected = 'to be an amqp:// or amqps:// URL'
  const hosts = /^amqps?:\/\/(?:[^/?#]*@)?([^/?#@]*)(?:[/?][^@]*)?$/iu.exec(text)?.[1] ?? ''
  if (hosts.includes(',') || /[\s,;]["']?amqps?:\/\//iu.test(text))
    return `${expected}, found a list of brokers; name one address, such as that of a load balancer, or choose among them in the option connect`
  if (!/^amqps?:/iu.test(text)) return expected
  return URL.canParse(text)
    ? undefined
    : `${expected}, found a malformed one; percent-encode characters such as #, / and ? in the password`
}
