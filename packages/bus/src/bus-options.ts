import {
  OptionsError,
  type AnyMessageHandler,
  type Clock,
  type ErrorListener,
  type IgnoredContracts,
  type Logger,
  type MessageContract,
  type MessageStore,
  type Telemetry,
  type Transport,
} from '@litebus/core'
import {
  defaultsOf,
  optional,
  portRules,
  resolveOptions,
  type InstanceRegistry,
  type OptionShape,
} from '@litebus/core/adapter'
import type { InboxProcessorOptions } from '@litebus/inbox'
import type { IngressOptions } from '@litebus/ingress'
import type { OutboxProcessorOptions } from '@litebus/outbox'

/** A storage, as created by the `@litebus/storage-…` packages. */
export interface BusStorage<TTransaction> extends Partial<AsyncDisposable> {
  /** Received messages, and those that the service sends to itself. */
  readonly inbox: MessageStore<TTransaction>
  /** Messages waiting to be published to the broker. */
  readonly outbox: MessageStore<TTransaction>
  /** The buses that use the storage; without it, a second service on the same tables is not noticed. */
  readonly instances?: InstanceRegistry
  /** Creates and migrates the storage's tables. */
  readonly schema?: { migrate(): Promise<unknown> }
}

/** Options of {@link createBus}. */
export interface BusOptions<TTransaction> {
  /** The storage; closed when the bus has stopped. A pool that was given to it stays open. */
  readonly storage: BusStorage<TTransaction>
  /** Handlers of this service. @defaultValue none */
  readonly handlers?: readonly AnyMessageHandler<TTransaction>[]
  /**
   * The broker; closed when the bus has stopped.
   * @defaultValue none: sent messages go to this service's own handlers
   */
  readonly transport?: Transport
  /** Queue, topic or subscription from which the handlers get their messages; needs a transport. */
  readonly source?: string
  /**
   * Contracts that arrive at `source` but that this service does not handle: they are acked and counted. A message of
   * any other contract without a handler waits in the inbox, and so do the later messages of its ordering key.
   * @defaultValue none
   */
  readonly ignore?: IgnoredContracts
  /** Contracts that this service sends over the transport. @defaultValue none */
  readonly sends?: readonly MessageContract<unknown>[]
  /** Chooses the destination of sent messages. @defaultValue the message's topic, else its contract name */
  readonly routing?: NonNullable<OutboxProcessorOptions<TTransaction>['routing']>
  /** Rejects a send unless the caller passes a transaction. @defaultValue false */
  readonly requireTransaction?: boolean
  /**
   * Rejects payloads that JSON serialization would silently change, such as a `Map` or `NaN`, and those that their own
   * schema rejects after serialization.
   * @defaultValue false: they are only logged
   */
  readonly strictPayloads?: boolean
  /** Largest body that is sent or received, in bytes; 0 means no limit. @defaultValue 4 MiB */
  readonly maxMessageBytes?: number
  /** Whether `start` brings the schema of the storage up to date. @defaultValue true */
  readonly migrate?: boolean
  /** Deadline of a stop, in milliseconds; a `graceMs` of `worker` or `relay` is added to it. @defaultValue 25 000 */
  readonly shutdownBudgetMs?: number
  /**
   * How long the process may stay alive after `run` has stopped the bus and open HTTP requests are answered, in
   * milliseconds. `false` leaves exiting to the application.
   * @defaultValue 1000
   */
  readonly exitAfterMs?: number | false
  /** Called with each error that a handler throws, for example to report it to Sentry. */
  readonly onError?: ErrorListener
  /** Additional options for the inbox processor, which runs the handlers. */
  readonly worker?: Omit<InboxProcessorOptions<TTransaction>, 'store' | 'handlers'>
  /** Additional options for the outbox processor, which publishes messages. */
  readonly relay?: Omit<
    OutboxProcessorOptions<TTransaction>,
    'store' | 'transport' | 'dispatcher' | 'routing'
  >
  /** Additional options for the ingress, which receives messages from the broker. */
  readonly ingress?: Omit<IngressOptions, 'transport' | 'source' | 'inbox' | 'contracts'>
  /** Where log lines of all parts go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Receives the metrics and spans of all parts. @defaultValue none */
  readonly telemetry?: Telemetry
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
}

const shape: OptionShape<BusOptions<never>> = {
  storage: { members: ['inbox', 'outbox'] },
  handlers: optional.kind('list?', []),
  transport: { ...portRules.transport, optional: true },
  source: 'text?',
  sends: optional.kind('list?', []),
  routing: 'object?',
  shutdownBudgetMs: optional.duration(25_000),
  // The parts that use these options check them.
  ignore: 'any?',
  exitAfterMs: 'any?',
  requireTransaction: optional.kind('boolean?', false),
  strictPayloads: optional.kind('boolean?', false),
  // The writers and the ingress check it and apply its default.
  maxMessageBytes: 'any?',
  migrate: optional.kind('boolean?', true),
  onError: 'function?',
  worker: 'object?',
  relay: 'object?',
  ingress: 'object?',
  logger: optional.logger,
  telemetry: portRules.telemetry,
  clock: optional.clock,
}

/**
 * The defaults of `worker` and `relay` that differ from a processor's own. `abortWaitMs` applies to a stop with a
 * `graceMs`. The processors check both.
 */
export const partDefaults = defaultsOf({
  retention: optional.any(true),
  abortWaitMs: optional.any(2000),
  unknownContractWaitMs: optional.any(24 * 3_600_000),
}) as { readonly retention: boolean; readonly abortWaitMs: number; readonly unknownContractWaitMs: number }

type Defaulted =
  | 'handlers'
  | 'sends'
  | 'requireTransaction'
  | 'strictPayloads'
  | 'migrate'
  | 'shutdownBudgetMs'
  | 'logger'
  | 'clock'

/** Options with their defaults filled in. */
export type ResolvedBusOptions<TTransaction> = BusOptions<TTransaction> &
  Required<Pick<BusOptions<TTransaction>, Defaulted>>

/**
 * Validates the options of a bus and applies their defaults.
 *
 * @throws OptionsError naming every fault.
 */
export function readBusOptions<TTransaction>(
  given: BusOptions<TTransaction>,
): ResolvedBusOptions<TTransaction> {
  const { options, checks } = resolveOptions<typeof given, Exclude<keyof typeof given, Defaulted>>(
    'bus',
    given,
    {
      shape,
    },
  )
  const { transport, source, sends, handlers } = options
  const { faults } = checks
  if (transport === undefined) {
    if (source !== undefined) faults.push('expected a transport for source, found none')
    if (sends.length > 0)
      faults.push('expected a transport for sends, found none: what handlers here take can be sent without')
  } else {
    if (source === undefined && handlers.length > 0)
      faults.push('expected source, the queue from which the handlers get their messages, found none')
    if (source !== undefined && handlers.length === 0)
      faults.push('expected handlers for what comes from source, found none')
  }
  if (handlers.length === 0 && sends.length === 0) faults.push('expected handlers or sends, found neither')
  if (faults.length > 0) throw new OptionsError('bus', faults)
  return options
}
