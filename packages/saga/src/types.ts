import type {
  AnySaga,
  BusContext,
  ClockContext,
  ContractReturning,
  FinalFailure,
  HandlerContext,
  JobContract,
  KeyValue,
  MessageContract,
  MessageSender,
  Visibility,
} from '@litebus/core'
import type { RejectResult, RetryResult } from '@litebus/core/adapter'

/** What a step can do after its instance has ended. Everything commits with the state. */
export interface LateContext<TTransaction = unknown>
  extends
    ClockContext,
    Pick<BusContext<TTransaction>, 'send' | 'publish'>,
    Pick<
      HandlerContext,
      'messageId' | 'tenantId' | 'correlationId' | 'replayId' | 'headers' | 'attempt' | 'signal'
    > {
  /** The business key. It is the default ordering key of what the step sends, except for jobs, and delayed or unique messages. */
  readonly key: string
  /** The transaction of the step, for business rows. */
  readonly transaction: TTransaction
  /** The sent jobs with an `onJob` step that have not yet reported. In that step, the reporting job no longer counts. */
  readonly pendingJobs: number
}

/** What a step of a running instance can do. */
export interface SagaContext<
  TTimeout extends string = never,
  TTransaction = unknown,
> extends LateContext<TTransaction> {
  /** Sets or moves a timeout. */
  readonly setTimeout: (name: TTimeout, due: Visibility) => void
  /** Makes sure that a timeout does not run, even if it is already due. */
  readonly clearTimeout: (name: TTimeout) => void
  /** Ends the instance with the state that the step returns, and clears its timeouts. */
  readonly complete: () => void
}

/** What `defineSaga` adds to the context of each step, as `TMethods` of its options. Minor releases add members. */
export type StepMethods<TTransaction = unknown> = Pick<
  MessageSender<TTransaction>,
  'sendBatch' | 'publishBatch'
>

/** The next state. `retry`, `postpone` and `reject` roll the step back, as a throw does. */
export type NextState<TState> =
  TState | RetryResult | RejectResult | Promise<TState | RetryResult | RejectResult>

/** How a job has ended, with its payload, unless that is invalid, and the id that `send` returned. */
export type JobEnd<T, TResult> = { readonly id: string; readonly message: T | undefined } & (
  | { readonly state: 'succeeded'; readonly message: T; readonly result: TResult }
  | { readonly state: 'failed'; readonly failure: FinalFailure }
  | { readonly state: 'cancelled' }
)

/** The functions of a step that continues an instance. */
export interface StepHandlers<T, TState, TTimeout extends string, TTransaction, TMethods = unknown> {
  /** Runs while the instance is running. */
  readonly handle: (
    message: T,
    state: TState,
    saga: SagaContext<TTimeout, TTransaction> & TMethods,
  ) => NextState<TState>
  /** Runs instead after it has ended. @defaultValue the message becomes a dead letter with the code `SAGA_ENDED` */
  readonly late?: (message: T, state: TState, saga: LateContext<TTransaction> & TMethods) => NextState<TState>
}

/** A step, made by one of {@link SagaSteps}. */
export interface SagaStep {
  /** The function that made it. */
  readonly kind: 'start' | 'on' | 'onJob'
  /** Its message or job. */
  readonly contract: MessageContract<unknown>
}

/** Declares the steps of a saga. `key` returns the business key of a message: 1 to 400 characters, a safe integer or a bigint. */
export interface SagaSteps<TState, TTimeout extends string, TTransaction, TMethods = unknown> {
  /** Creates the instance. While that runs, the message goes to an `on` of the same contract, or becomes a dead letter. */
  readonly start: <T, TResult = never>(
    contract: ContractReturning<T, TResult>,
    step: {
      readonly key: (message: T) => KeyValue
      readonly handle: (message: T, saga: SagaContext<TTimeout, TTransaction> & TMethods) => NextState<TState>
      /** Replaces an instance that has ended. @defaultValue false: the message goes to `late`, or becomes a dead letter */
      readonly restart?: boolean
      /** Skips a start whose instance has ended or is still running, unless an `on` of the same contract takes it. @defaultValue false: it becomes a dead letter */
      readonly ignoreEnded?: boolean
      /** For a job: derives its result from the state that the step has returned. @defaultValue no result */
      readonly result?: NoInfer<(state: TState, message: T) => TResult>
    },
  ) => SagaStep
  /** Continues the instance. A message that precedes the start is kept until then. */
  readonly on: <T, TResult = never>(
    contract: ContractReturning<T, TResult>,
    step: {
      readonly key: (message: T) => KeyValue
      /** Drops a message that precedes the start or, without `late`, follows the end. @defaultValue false */
      readonly ignoreMissing?: boolean
      /**
       * Which instance gets a message that follows from a request of an earlier instance of its key.
       * @defaultValue 'asking' for a failure, and 'current' for a contract with a `start` step. For any other, a saga with `restart` has to choose.
       */
      readonly instance?: 'asking' | 'current'
      /** For a job: derives its result from the state that the step has returned. @defaultValue no result */
      readonly result?: NoInfer<(state: TState, message: T) => TResult>
    } & StepHandlers<T, TState, TTimeout, TTransaction, TMethods>,
  ) => SagaStep
  /** Continues the instance once for each of these jobs that it has sent. */
  readonly onJob: <T, TResult>(
    contract: JobContract<T, TResult, unknown, never>,
    step: StepHandlers<JobEnd<T, TResult>, TState, TTimeout, TTransaction, TMethods>,
  ) => SagaStep
}

/** Options of {@link defineSaga}. */
export interface SagaOptions<
  TState,
  TTimeout extends string = never,
  TTransaction = unknown,
  TMethods = unknown,
> {
  /** Type, version, schema and upcasters of the state. Its name is that of the saga and of its handler group. */
  readonly state: MessageContract<TState>
  /** Returns the steps, of which at least one is a `start`. */
  readonly steps: (
    steps: SagaSteps<NoInfer<TState>, NoInfer<TTimeout>, TTransaction, TMethods>,
  ) => readonly SagaStep[]
  /** The step of each timeout, by name. @defaultValue none */
  readonly timeouts?: {
    readonly [Name in TTimeout]: NoInfer<
      (state: TState, saga: SagaContext<TTimeout, TTransaction> & TMethods) => NextState<TState>
    >
  }
  /** Opens the transaction of a step, for an ORM that has to do so itself. @defaultValue the storage opens it */
  readonly transaction?: (work: (transaction: TTransaction) => Promise<void>) => PromiseLike<unknown>
  /** Milliseconds from the first early message of a key until those without a start become dead letters. After a restore, a reply waits this long for its request. @defaultValue 24 hours */
  readonly startWaitMs?: number
  /** Milliseconds for which an ended instance is kept. Afterwards its key can start again. @defaultValue 30 days */
  readonly retentionMs?: number
  /** Largest serialized state, in bytes. @defaultValue 256 KiB */
  readonly maxStateBytes?: number
}

/** A saga, for the option `sagas` of a bus. */
export interface Saga<TState, TTransaction = unknown> extends AnySaga<TTransaction> {
  /** The contract of its state. */
  readonly state: MessageContract<TState>
}
