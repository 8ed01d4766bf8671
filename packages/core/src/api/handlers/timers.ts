import type { WithKeyValues } from '../messages/key-value.ts'
import type { ContractWithInput, MessageContract, Payload, PayloadOf } from '../contracts/message-contract.ts'
import type { Visibility } from '../messages/new-message.ts'
import type { CancelOutcome } from '../../ports/features/timer-store.ts'
import type { TransactionalWriteOptions, WriteOptions } from '../../ports/queue/writers.ts'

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
    /**
     * Debounces the timer. Each call with this option moves the timer, but never further than this many
     * milliseconds after the first such call. For example, with `afterMs: 5000` and `maxWaitMs: 60_000`, the
     * timer fires 5 seconds after the last call, or 60 seconds after the first if the calls never pause that
     * long.
     */
    readonly maxWaitMs?: number
    /**
     * With `true`, the jobs that have this timer's `key` run one at a time, and at most one of them waits. If one is
     * already waiting, a further call adds no second job, but replaces the payload of the waiting job, so the
     * latest payload runs.
     * @defaultValue false
     */
    readonly unique?: boolean
  } & Pick<
    WriteOptions,
    'orderingKey' | 'priority' | 'limitKey' | 'correlationId' | 'causationId' | 'trace' | 'headers'
  >

/** Confirms that a timer is stored. */
export interface TimerReceipt {
  /** Id that its message will have. */
  readonly id: string
  /**
   * `rescheduled` has one of two meanings:
   * - The timer existed and its handler had not started, so the call has replaced its time and message.
   * - A unique job with this key was already waiting, so the call has added no second job.
   */
  readonly outcome: 'scheduled' | 'rescheduled'
  /**
   * Set if an earlier attempt of the handler has already made this call. Nothing has changed; `id` and `outcome` come
   * from the earlier call.
   */
  readonly isRepeat?: true
}

/** Messages for the service's own handlers that are due later, and can be moved or cancelled until a handler starts. */
export interface Timers<TTransaction = unknown> {
  /** Sets or moves a timer. Until it is due, its message does not block the other messages of its ordering key. */
  readonly schedule: <T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options: WithKeyValues<ScheduleOptions<TTransaction>>,
  ) => Promise<TimerReceipt>
  /** Cancels a timer, unless a handler has started for its message. */
  readonly cancel: (
    contract: MessageContract<unknown>,
    options: WithKeyValues<CancelOptions<TTransaction>>,
  ) => Promise<CancelOutcome>
}
