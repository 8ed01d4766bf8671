import {
  parseServiceBusConnectionString,
  type ServiceBusAdministrationClient,
  type ServiceBusClient,
  type ServiceBusClientOptions,
} from '@azure/service-bus'
import { OptionsError, type BackoffOptions, type Clock, type Logger } from '@litebus/core'
import {
  backoffRule,
  defaultsOf,
  adoptableLogger,
  optional,
  reconnectDefaults,
  resolveGroup,
  resolveOptions,
  resolveReconnect,
  unquoted,
  type OptionShape,
} from '@litebus/core/adapter'
import { destinationOf } from './entity-path.ts'

/**
 * Settings of an entity. They must be declared here, since a client with only Send and Listen rights cannot read them.
 */
export interface ServiceBusEntity {
  /** Path: a queue, a topic, or `topic/Subscriptions/name`. */
  readonly name: string
  /**
   * Whether it is a queue rather than a topic. A topic drops messages that match no subscription.
   * @defaultValue unknown: it is refused as a destination of retries and dead letters
   */
  readonly queue?: boolean
  /** Whether the entity uses sessions. Each ordering key is then a session. @defaultValue false */
  readonly sessions?: boolean
  /** `maxDeliveryCount` of the entity: failed deliveries after which it dead-letters a message. @defaultValue 10 */
  readonly maxDeliveryCount?: number
  /**
   * Whether dead letters go to the entity's dead-letter sub-queue, atomically with the settlement. With `false`,
   * consumers publish a confirmed copy to their own dead-letter destination, and the sub-queue only gets messages that
   * Service Bus dead-letters itself.
   * @defaultValue true
   */
  readonly nativeDeadLetter?: boolean
  /**
   * Whether the entity has duplicate detection, which drops a second message with the same id.
   * @defaultValue unknown: retry, dead-letter and redrive copies get new ids
   */
  readonly deduplicates?: boolean
  /**
   * Whether the entity is partitioned, as all are in a partitioned Premium namespace. Each batch then has one partition key,
   * and a bus creates the queue or topic with `enablePartitioning`.
   * @defaultValue false
   */
  readonly partitioned?: boolean
  /** `lockDuration` of the entity, in milliseconds. @defaultValue `lockDurationMs` of the transport */
  readonly lockDurationMs?: number
}

/**
 * Options of {@link azureServiceBusTransport}. Exactly one of `connectionString`, `namespace` and `createClient` is
 * needed.
 */
export interface AzureServiceBusTransportOptions {
  /** Connection string of a namespace, a queue or a topic. */
  readonly connectionString?: string
  /** A namespace with the credential for it: any `TokenCredential`, such as a managed identity. */
  readonly namespace?: {
    /** Its host, `name.servicebus.windows.net`. */
    readonly host: string
    /** The credential for the namespace. */
    readonly credential: ConstructorParameters<typeof ServiceBusClient>[1]
  }
  /** Creates a client; called again after a lost connection. LiteBus closes the clients. */
  readonly createClient?: () => ServiceBusClient
  /**
   * Creates and verifies the entities of a service.
   * @defaultValue a client for `connectionString` or `namespace`
   */
  readonly administrationClient?: ServiceBusAdministrationClient
  /** Options passed to the clients that LiteBus creates: `webSocketOptions`, `retryOptions` … @defaultValue none */
  readonly clientOptions?: ServiceBusClientOptions
  /** Entities other than plain queues with the Service Bus defaults. @defaultValue none */
  readonly entities?: readonly ServiceBusEntity[]
  /**
   * Maximum message size in bytes, including headers. The standard tier allows 262 144, including its own overhead.
   * @defaultValue 255 000
   */
  readonly maxMessageBytes?: number
  /**
   * Maximum lock duration of entities not listed in `entities`, in milliseconds. A lock that turns out to be shorter is
   * still renewed in time.
   * @defaultValue 60 000
   */
  readonly lockDurationMs?: number
  /** How long a publish may take. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /** Timeout for all other calls to Service Bus. @defaultValue 10 000 */
  readonly answerTimeoutMs?: number
  /** Maximum number of sessions received concurrently per source. @defaultValue 8 */
  readonly maxConcurrentSessions?: number
  /** How long an idle session is kept while other slots are free. If none is, it is released at once. @defaultValue 1000 */
  readonly sessionIdleMs?: number
  /**
   * Backoff between attempts to resume receiving.
   * @defaultValue `{ initialDelayMs: 100, multiplier: 2, maxDelayMs: 30_000, jitter: 'full' }`
   */
  readonly reconnect?: BackoffOptions
  /** How long a consumer waits for a missing entity to reappear before it fails. @defaultValue 30 000 */
  readonly missingSourceGraceMs?: number
  /**
   * Interval at which an idle consumer checks whether messages are waiting, and if so opens a new link.
   * @defaultValue 30 000
   */
  readonly watchMs?: number
  /** Where log lines go. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
  /** Random number source for jitter, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

type Access = 'connectionString' | 'namespace' | 'createClient' | 'administrationClient'

/** Options with their defaults filled in. */
export type ResolvedServiceBusOptions = Required<Omit<AzureServiceBusTransportOptions, Access>> &
  Pick<AzureServiceBusTransportOptions, Access>

const shape: OptionShape<AzureServiceBusTransportOptions> = {
  connectionString: optional.that(
    optional.kind('text?', undefined),
    isConnectionString,
    'like Endpoint=sb://…;SharedAccessKeyName=…;SharedAccessKey=…, found another text: copy it from a shared access policy',
  ),
  namespace: optional.checked(
    optional.kind('object?', undefined),
    (checks, name, { host }: { readonly host: unknown }) => {
      checks.text(`${name}.host`, host)
    },
  ),
  createClient: 'function?',
  administrationClient: { members: ['getTopic', 'createTopic'], optional: true },
  clientOptions: optional.kind('object?', Object.freeze({})),
  entities: optional.each(
    optional.kind('list?', Object.freeze([])),
    (checks, name, entity: ServiceBusEntity) =>
      checks.faults.push(...resolveGroup(`${name}.`, entity, entityShape).faults),
  ),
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
  queue: 'boolean?',
  sessions: 'boolean?',
  maxDeliveryCount: optional.integer(10, { min: 1 }),
  nativeDeadLetter: optional.kind('boolean?', true),
  deduplicates: 'boolean?',
  partitioned: 'boolean?',
  lockDurationMs: optional.duration(undefined, { min: 100, max: 300_000 }),
}

/** Defaults of a {@link ServiceBusEntity}, also for entities that are not declared. */
export const entityDefaults = defaultsOf(entityShape) as Required<
  Pick<ServiceBusEntity, 'maxDeliveryCount' | 'nativeDeadLetter'>
>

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
  if (checks.faults.length > 0) throw new OptionsError(subject, checks.faults)
  return {
    ...options,
    ...(options.connectionString !== undefined && { connectionString: unquoted(options.connectionString) }),
    reconnect: resolveReconnect(options.reconnect),
    logger: adoptableLogger(given.logger),
  }
}

function isConnectionString(text: string): boolean {
  try {
    parseServiceBusConnectionString(unquoted(text))
    return true
  } catch {
    return false
  }
}

/** The entity declared for a path. Paths are case-insensitive, as in Service Bus. */
export function entityOf(options: ResolvedServiceBusOptions, path: string): ServiceBusEntity | undefined {
  const wanted = path.toLowerCase()
  return options.entities.find(({ name }) => name.toLowerCase() === wanted)
}

/** Like `entityOf`, for publishing: messages to a topic need a session if any of its subscriptions uses sessions. */
export function destinationEntityOf(options: ResolvedServiceBusOptions, path: string): ServiceBusEntity {
  const wanted = path.toLowerCase()
  const sessions = options.entities.some(
    (entity) => entity.sessions === true && destinationOf(entity.name).toLowerCase() === wanted,
  )
  return { name: path, ...entityOf(options, path), sessions }
}
