import type { Finding } from '../runtime/instance-registry.ts'

/** What a service needs from a broker. */
export interface ServiceDescription {
  /** Name of the service. */
  readonly service: string
  /** Streams to which it publishes events. */
  readonly publishes: readonly string[]
  /** Streams to which it subscribes, with the contracts that it handles. */
  readonly subscribes: readonly { readonly stream: string; readonly contracts: readonly string[] }[]
  /** Other services to which it sends commands. */
  readonly sendsTo: readonly string[]
  /** Whether it receives commands. */
  readonly receivesCommands: boolean
}

/** Where a message of a service is published. */
export interface ServiceRoute {
  /** Queue, topic or exchange, as the transport names it. */
  readonly destination: string
  /** Routing key within the destination, for brokers that have one. */
  readonly routingKey?: string
}

/** One object on the broker, described for infrastructure code. */
export interface TopologyResource {
  /** Kind in the broker's terms, such as `exchange`, `queue`, `binding`, `topic` or `subscription`. */
  readonly kind: string
  /** Name on the broker. */
  readonly name: string
  /** Settings under the broker's own names, as JSON values. */
  readonly settings: Readonly<Record<string, unknown>>
}

/** What a broker shows of a stream. */
export interface StreamState {
  /** Whether its topic or exchange exists. */
  readonly exists: boolean
  /** The number of its subscriptions, if the broker tells. */
  readonly subscribers?: number | undefined
  /** Whether it has the mark of this service; see {@link ServiceTopology.mark}. */
  readonly isMarked?: boolean | undefined
  /** A subscriber also gets the events that were published before it subscribed. @defaultValue false */
  readonly keepsEvents?: boolean
  /**
   * The number of subscriptions that were removed on purpose, if the broker records that. A subscription counts either
   * here or in `subscribers`, so the sum falls only at a loss.
   */
  readonly retired?: number
}

/** The streams, subscriptions and dead-letter queues of one service. Messages of one ordering key keep their order. */
export interface ServiceTopology {
  /**
   * The sources of its events, one for each entry of `subscribes` and in that order. They may also deliver contracts that
   * it has not subscribed to, which are skipped.
   */
  readonly eventSources: readonly string[]
  /** The source of its commands, if it receives any. It is separate, because an unknown command is kept. */
  readonly commandSource?: string
  /** The objects that `apply` creates; listing them needs no connection. */
  readonly resources: readonly TopologyResource[]
  /**
   * Tells its broker from others of the same kind, without connecting and without credentials. Instances with the same
   * address share their checks.
   */
  address?(): string | Promise<string>
  /** The route of an event, on any stream. A publish is confirmed even if no service subscribes. */
  eventRoute(stream: string, contractName: string): ServiceRoute
  /** The route of a command, to any service. If the receiver does not exist yet, the command waits. */
  commandRoute(service: string): ServiceRoute
  /**
   * Creates what is missing, and never removes anything. Any number of instances may call it at once.
   *
   * @throws TopologyMismatchError for a missing permission or a conflicting object, with the remedy.
   * @throws TransportUnavailableError if the broker cannot be reached.
   */
  apply(): Promise<void>
  /**
   * Checks the objects of `resources`, and changes nothing. A bus calls it before `apply` to find out whether a queue
   * that once existed has been deleted with its messages. It reports that loss only for an error that
   * `missingResource` has created, since any other mismatch leaves the messages in place.
   *
   * @throws the error of `missingResource` if an object does not exist.
   * @throws the error of `missingPermission` if the broker denies access, or a `TopologyMismatchError` for a conflicting object.
   * @throws TransportUnavailableError if the broker cannot be reached.
   */
  verify(): Promise<void>
  /**
   * For `litebus verify`: deletes one of `resources` with its messages, even if other services use it. Stop the readers first,
   * and go through `resources` in reverse. A missing object is no error. Throws like `apply`.
   */
  remove?(resource: TopologyResource): Promise<void>
  /** The settings that can lose or reorder messages, as of the last `apply` or `verify`. */
  findings?(): readonly Finding[]
  /** The queues that the transport has recreated by itself since the last call. `findings` then omits them. */
  takeRecreated?(): readonly string[]
  /** Reads the state of a stream, and with `marks` its mark. Undefined without permission. Throws like `verify`. */
  inspect?(stream: string, options?: { readonly marks?: boolean }): Promise<StreamState | undefined>
  /**
   * For a broker that does not count subscriptions: leaves a mark that disappears with the stream, so that the service
   * notices if another one has recreated it. False if that is not possible.
   */
  mark?(stream: string): Promise<boolean>
  /** Restores the subscriptions that `verify` cannot see. */
  rebind?(): Promise<void>
  /** A value that changes with each new connection for publishing. Streams are then inspected before the next event. */
  connection?(): unknown
  /**
   * The number of readers of one of its sources, if the broker tells. Each reader calls it with `stopping` before it subscribes, and
   * then periodically. After that signal has aborted, the caller is no longer counted, even if its transport stays open. A call
   * without the signal never makes its caller count as a reader. Throws like `verify`.
   */
  countReaders?(source: string, stopping?: AbortSignal): Promise<number | undefined>
}
