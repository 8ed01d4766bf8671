import {
  parseServiceBusConnectionString,
  type ServiceBusClient,
  type ServiceBusClientOptions,
} from '@azure/service-bus'
import { OptionsError, type BackoffOptions, type Clock, type Logger } from '@litebus/core'
import {
  backoffRule,
  defaultsOf,
  isolateLogger,
  optional,
  reconnectDefaults,
  resolveGroup,
  resolveOptions,
  resolveReconnect,
  type OptionShape,
} from '@litebus/core/adapter'
import { destinationOf } from './entity-path.ts'

/** What Service Bus knows about an entity and tells nobody who may only send and listen. */
export interface ServiceBusEntity {
  /** Path: a queue, a topic, or `topic/Subscriptions/name`. */
  readonly name: string
  /** It is a queue, not a topic, which drops what no subscription takes. @defaultValue unknown: copies to it are warned of */
  readonly queue?: boolean
  /** Messages have sessions: an ordering key is a session. @defaultValue false */
  readonly sessions?: boolean
  /** `maxDeliveryCount` of the entity: failed deliveries after which it dead-letters a message. @defaultValue 10 */
  readonly maxDeliveryCount?: number
  /**
   * Dead letters go to the sub-queue of the entity, in one act with the settlement. With false, consumers make a confirmed
   * copy in the destination that they name, and only what Service Bus gives up by itself is in the sub-queue.
   * @defaultValue true
   */
  readonly nativeDeadLetter?: boolean
  /** It drops a second message of one id. @defaultValue unknown: retry, dead-letter and redrive copies get new ids */
  readonly deduplicates?: boolean
  /** It is partitioned: one batch carries one session. @defaultValue false */
  readonly partitioned?: boolean
  /** `lockDuration` of the entity, in milliseconds. @defaultValue `lockDurationMs` of the transport */
  readonly lockDurationMs?: number
}

/** Options of {@link azureServiceBusTransport}. Exactly one of `connectionString`, `namespace` and `createClient` is needed. */
export interface AzureServiceBusTransportOptions {
  /** Connection string of a namespace, a queue or a topic. */
  readonly connectionString?: string
  /** A namespace with the credential for it: any `TokenCredential`, such as a managed identity. */
  readonly namespace?: {
    /** Its host, `name.servicebus.windows.net`. */
    readonly host: string
    /** Credential. */
    readonly credential: ConstructorParameters<typeof ServiceBusClient>[1]
  }
  /** Makes each client, which LiteBus closes: after a lost connection it takes a new one. */
  readonly createClient?: () => ServiceBusClient
  /** Options of the clients that LiteBus makes, passed through: `webSocketOptions`, `retryOptions` … @defaultValue none */
  readonly clientOptions?: ServiceBusClientOptions
  /** Entities that differ from a plain queue with the defaults of the service. @defaultValue none */
  readonly entities?: readonly ServiceBusEntity[]
  /** Most bytes of one message with its headers. The standard tier takes 262 144, some of which it needs itself. @defaultValue 255 000 */
  readonly maxMessageBytes?: number
  /** Longest lock of an entity that is not listed, in milliseconds; a lock that turns out shorter is renewed in time. @defaultValue 60 000 */
  readonly lockDurationMs?: number
  /** How long a publish may take. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /** How long the service may take to answer anything else. @defaultValue 10 000 */
  readonly answerTimeoutMs?: number
  /** Sessions of one source that are received at a time. @defaultValue 8 */
  readonly maxConcurrentSessions?: number
  /** How long a session without messages is kept before another one gets its place. @defaultValue 1000 */
  readonly sessionIdleMs?: number
  /** Pause between attempts to receive again. @defaultValue `{ initialDelayMs: 100, multiplier: 2, maxDelayMs: 30_000, jitter: 'full' }` */
  readonly reconnect?: BackoffOptions
  /** How long a consumer looks for an entity that is gone before it fails. @defaultValue 30 000 */
  readonly missingSourceGraceMs?: number
  /** Interval at which a silent consumer is looked after. @defaultValue 30 000 */
  readonly watchMs?: number
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Time. @defaultValue the system clock */
  readonly clock?: Clock
  /** Uniform in [0, 1), for jitter. @defaultValue Math.random */
  readonly random?: () => number
}

type Access = 'connectionString' | 'namespace' | 'createClient'

/** Options with their defaults filled in. */
export type ResolvedServiceBusOptions = Required<Omit<AzureServiceBusTransportOptions, Access>> &
  Pick<AzureServiceBusTransportOptions, Access>

const shape: OptionShape<AzureServiceBusTransportOptions> = {
  connectionString: 'text?',
  namespace: 'object?',
  createClient: 'function?',
  clientOptions: optional.kind('object?', Object.freeze({})),
  entities: optional.kind('list?', Object.freeze([])),
  maxMessageBytes: optional.integer(255_000, { min: 1 }),
  lockDurationMs: optional.duration(60_000, { min: 100, max: 300_000 }),
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  answerTimeoutMs: optional.duration(10_000, { min: 1 }),
  maxConcurrentSessions: optional.integer(8, { min: 1 }),
  sessionIdleMs: optional.duration(1000, { min: 1 }),
  reconnect: backoffRule(reconnectDefaults),
  missingSourceGraceMs: optional.duration(30_000),
  watchMs: optional.duration(30_000, { min: 1 }),
  logger: optional.logger,
  clock: optional.clock,
  random: optional.random,
}

const entityShape: OptionShape<ServiceBusEntity> = {
  name: 'text',
  queue: 'any?',
  sessions: 'any?',
  maxDeliveryCount: optional.integer(10, { min: 1 }),
  nativeDeadLetter: optional.any(true),
  deduplicates: 'any?',
  partitioned: 'any?',
  lockDurationMs: optional.duration(undefined, { min: 100, max: 300_000 }),
}

/** Defaults of a {@link ServiceBusEntity}, also for entities that are not declared. */
export const entityDefaults = defaultsOf(entityShape) as Required<
  Pick<ServiceBusEntity, 'maxDeliveryCount' | 'nativeDeadLetter'>
>

/** Defaults of {@link AzureServiceBusTransportOptions}. */
export const azureServiceBusTransportDefaults: Omit<ResolvedServiceBusOptions, Access> = defaultsOf(
  shape,
) as Omit<ResolvedServiceBusOptions, Access>

/** Fills in the defaults and reports every fault at once; no fault quotes a credential. */
export function resolveServiceBusOptions(given: AzureServiceBusTransportOptions): ResolvedServiceBusOptions {
  const subject = 'azureServiceBusTransport'
  const { options, checks } = resolveOptions<AzureServiceBusTransportOptions, Access>(subject, given, {
    shape,
  })
  const ways = [options.connectionString, options.namespace, options.createClient]
  const found = ways.filter((way) => way !== undefined).length
  checks.that(
    found === 1,
    `expected exactly one of connectionString, namespace and createClient, found ${String(found)}`,
  )
  checks.that(
    options.connectionString === undefined || isConnectionString(options.connectionString),
    'expected connectionString like Endpoint=sb://…;SharedAccessKeyName=…;SharedAccessKey=…, found another text: copy it from a shared access policy',
  )
  if (options.namespace !== undefined) checks.text('namespace.host', options.namespace.host)
  options.entities.forEach((entity, index) => {
    checks.faults.push(...resolveGroup(`entities[${String(index)}].`, entity, entityShape).faults)
  })
  if (checks.faults.length > 0) throw new OptionsError(subject, checks.faults)
  return {
    ...options,
    reconnect: resolveReconnect(options.reconnect),
    logger: isolateLogger(options.logger),
  }
}

function isConnectionString(text: string): boolean {
  try {
    parseServiceBusConnectionString(text)
    return true
  } catch {
    return false
  }
}

/** What was declared for a path, which the service reads without regard to case. */
export function entityOf(options: ResolvedServiceBusOptions, path: string): ServiceBusEntity | undefined {
  const wanted = path.toLowerCase()
  return options.entities.find(({ name }) => name.toLowerCase() === wanted)
}

/** The same for publishing: messages of a topic need sessions where one of its subscriptions has them. */
export function destinationEntityOf(options: ResolvedServiceBusOptions, path: string): ServiceBusEntity {
  const wanted = path.toLowerCase()
  const sessions = options.entities.some(
    (entity) => entity.sessions === true && destinationOf(entity.name).toLowerCase() === wanted,
  )
  return { name: path, ...entityOf(options, path), sessions }
}
