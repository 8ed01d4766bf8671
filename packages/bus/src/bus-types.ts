import type {
  ContractWithInput,
  JobContract,
  MessageContract,
  MessageSender,
  Payload,
  PayloadOf,
  SagaInstance,
  SendOptions,
  SendReceipt,
  Timers,
  Job,
  JobKey,
  TenantJobId,
  KeyValue,
  WithKeyValues,
} from '@litebus/core'
import type { TopologyResource } from '@litebus/core/adapter'
import type { Host, ShutdownReport } from '@litebus/host'
import type { BusStorage } from './plan/bus-options.ts'
import type { JobPage, ListJobsOptions } from './features/jobs/list-jobs.ts'
import type { TransactionOptions } from './plan/transactions.ts'
import type { Backlog } from './lifecycle/backlog.ts'

/** The result of stopping a bus. */
export interface BusStopReport extends ShutdownReport {
  /** The messages left for the next instance. Counted only if this bus has sent a message and if the database responds in time. */
  readonly left?: Backlog
}

/** Options of {@link MessageBus.runOnce}. */
export interface RunOnceOptions {
  /** Time for the whole call in milliseconds, at least 2000. The last quarter of that time, but at least 1 and at most 30 seconds, is reserved for stopping. @defaultValue 30 000 */
  readonly timeoutMs?: number
}

/** The work that remains after {@link MessageBus.runOnce}. */
export interface RunOnceReport extends Backlog {
  /** The messages that were still running when the time was up. They run again if they have attempts left. */
  readonly unfinished: readonly { readonly messageId: string; readonly contractName: string }[]
}

/**
 * The subset of {@link MessageBus} to implement if you write a fake bus or a wrapper around a bus. Later
 * releases add no required members to this type, so your implementation keeps compiling.
 */
export interface LiteBus<TTransaction> extends Host, Timers<TTransaction> {
  /**
   * The storage that the bus uses. If the option `service` is set, the bus derives a separate storage for that
   * service from the option `storage`, and this property holds the derived one.
   */
  readonly storage: BusStorage<TTransaction>
  /** Stores a command or job in your transaction, or else in a new transaction. The receiver gets the message after the commit. */
  send<T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options?: WithKeyValues<SendOptions<TTransaction>>,
  ): Promise<SendReceipt>
  /** Like `send`, for an event. Every subscriber gets the event, and it is no error if there is no subscriber. */
  publish<T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options?: WithKeyValues<SendOptions<TTransaction>>,
  ): Promise<SendReceipt>
  /**
   * Runs `work` in a transaction, and commits unless `work` throws. The messages and timers that `work` writes join the
   * transaction. Inside another transaction or a transactional handler, the call creates a savepoint instead.
   */
  transaction<T>(work: (transaction: TTransaction) => Promise<T>, options?: TransactionOptions): Promise<T>
  /**
   * Starts the bus if necessary, receives until its sources are idle, handles and publishes all messages that are due,
   * runs retention, and returns what is left. The call does not wait for retries, or for longer than `timeoutMs`
   * (30 000 by default). The bus keeps running afterwards.
   */
  drain(timeoutMs?: number): Promise<Backlog>
  /** Returns the objects that `service` needs on the broker, for use in infrastructure code. Does not connect. */
  topology(): readonly TopologyResource[]
  /**
   * Runs only the first part of `start`: it prepares the storage, but starts no handlers. Use it to send messages
   * before handlers run.
   */
  prepare(): Promise<void>
  /**
   * Stops receiving and lets running handlers finish, while sending and publishing continue until `stop`. For frameworks
   * that close the dependencies of handlers before the HTTP server, as NestJS does.
   */
  stopHandlers(): Promise<void>
  /** Stops all parts within one deadline. Idempotent: every call gets the same report. */
  stop(): Promise<BusStopReport>
}

/**
 * Sends and handles messages, and starts and stops all the components needed for that. Without a type argument, this
 * type accepts a bus on any storage.
 *
 * Minor versions of LiteBus add members to this interface, which would break a test double that implements it.
 * Declare test doubles as {@link LiteBus}, or as a `Pick` of this interface.
 */
// The default is `any` because a bus both accepts transactions (in `send`) and hands them out (in `transaction`).
// With `unknown`, a bus with a concrete transaction type would therefore not be assignable to `MessageBus`.
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- explained above
export interface MessageBus<TTransaction = any>
  extends LiteBus<TTransaction>, Omit<MessageSender<TTransaction>, 'send' | 'publish'> {
  /**
   * Handles and publishes the messages that are due, for use in a serverless function. The bus then handles and
   * receives nothing until the next `runOnce`, but keeps its connections. Overlapping calls run one after another.
   *
   * @throws InvalidOperationError if the bus is already running (after `start`, `run` or `drain`), or if `stop` has
   * been called.
   */
  readonly runOnce: (options?: RunOnceOptions) => Promise<RunOnceReport>
  /**
   * Finds a job by the `id` that `send` or `schedule` returned, or by its idempotency key. Works on any bus of this service.
   * For an id from a request, pass `{ id, tenantId }`.
   *
   * @throws ArgumentError if the contract does not come from `defineJob`, or if its jobs belong to another service.
   */
  readonly jobOf: <TResult>(
    contract: JobContract<unknown, TResult, unknown, never>,
    id: string | WithKeyValues<JobKey> | TenantJobId,
  ) => Job<TResult>
  /**
   * Lists the jobs of one contract and tenant, newest first. A job that waits as a timer is not listed. With `key`, the
   * contract may also be an event or command that a workflow handles.
   *
   * @throws ArgumentError if `tenantId` is not a text, or as `jobOf` does.
   */
  readonly listJobs: <T>(contract: MessageContract<T>, options: ListJobsOptions) => Promise<JobPage<T>>
  /**
   * Reads an instance of one of this service's sagas. Returns undefined before the saga instance has started,
   * and after its state has been deleted.
   *
   * @throws PayloadError if the contract refuses the stored state.
   * @throws MessageContractNotRegisteredError if the state has a newer version than the contract.
   */
  readonly readSaga: <TState>(
    saga: { readonly state: MessageContract<TState> },
    key: KeyValue,
    options?: { readonly tenantId?: string | undefined },
  ) => Promise<SagaInstance<TState> | undefined>
}

/** The methods that start and stop a bus. */
export type BusLifecycle = Pick<
  MessageBus<unknown>,
  keyof Host | 'runOnce' | 'drain' | 'prepare' | 'stopHandlers'
>
