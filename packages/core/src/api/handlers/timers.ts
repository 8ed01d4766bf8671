import type { ContractWithInput, MessageContract, Payload, PayloadOf } from '../contracts/message-contract.ts'
import type { Visibility } from '../messages/new-message.ts'
import type { CancelOutcome } from '../../ports/timer-store.ts'
import type { TransactionalWriteOptions, WriteOptions } from '../../ports/writers.ts'

/** Options of {@link Timers.cancel}. */
export interface CancelOptions<TTransaction> extends Pick<
  TransactionalWriteOptions<TTransaction>,
  'transaction' | 'tenantId' | 'from' | 'sendKey'
> {
  /** Business key of the timer, 1 to 512 characters. It is unique per contract and tenant. */
  readonly key: string
}

/** Options of {@link Timers.schedule}: the key, either `at` or `afterMs`, and the metadata of the message. */
export type ScheduleOptions<TTransaction> = CancelOptions<TTransaction> &
  Visibility & {
    /** Debounces: calls with this option move the timer to at most this many milliseconds after the first of them. */
    readonly maxWaitMs?: number
    /**
     * Jobs of the key run one at a time, and at most one waits. A waiting job keeps its payload.
     * @defaultValue false
     */
    readonly unique?: boolean
  } & Pick<WriteOptions, 'orderingKey' | 'priority' | 'correlationId' | 'causationId' | 'trace' | 'headers'>

/** Confirms that a timer is stored. */
export interface TimerReceipt {
  /** Id that its message will have. */
  readonly id: string
  /** `rescheduled`: it replaces the time and message of a timer that has not started, or joins a waiting unique job. */
  readonly outcome: 'scheduled' | 'rescheduled'
  /** An earlier attempt of the handler made this call. Nothing has changed; `id` and `outcome` are those of that call. */
  readonly isRepeat?: true
}

/** Messages for the service's own handlers that are due later, and can be moved or cancelled until a handler starts. */
export interface Timers<TTransaction = unknown> {
  /** Sets or moves a timer. Its message joins its ordering key only when it is due. */
  readonly schedule: <T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options: ScheduleOptions<TTransaction>,
  ) => Promise<TimerReceipt>
  /** Cancels a timer, unless a handler has started for its message. */
  readonly cancel: (
    contract: MessageContract<unknown>,
    options: CancelOptions<TTransaction>,
  ) => Promise<CancelOutcome>
}
