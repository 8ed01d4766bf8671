import type {
  CancelOptions,
  ContractWithInput,
  MessageContract,
  Payload,
  PayloadOf,
  ScheduleOptions,
  TimerReceipt,
  Timers,
  WriteOptions,
} from '@litebus/core'
import { toCaller } from '@litebus/core/adapter'
import { recurs } from './symbols.ts'

/** Options of {@link scheduleRecurring}: the key, either `cron` or `everyMs`, and the metadata of each tick. */
export type RecurringOptions<TTransaction> = CancelOptions<TTransaction> &
  Pick<WriteOptions, 'orderingKey' | 'priority' | 'correlationId' | 'causationId' | 'headers'> &
  (
    | {
        /** Cron expression of five fields, or six with seconds first. Weekday 1 is Monday. */
        readonly cron: string
        /** IANA time zone of the expression. @defaultValue 'UTC' */
        readonly timeZone?: string
      }
    | {
        /** Milliseconds until the first tick and between ticks, at least 1000. */
        readonly everyMs: number
      }
  )

/**
 * Creates or replaces a timer that repeats until `cancel`, through a bus or a handler's context. The header `scheduled-at`
 * has the time of each tick.
 *
 * @throws ArgumentError for an invalid interval, expression or time zone.
 */
export function scheduleRecurring<
  TTransaction,
  T,
  TInput = T,
  TContract extends MessageContract<unknown> = never,
>(
  sender: Pick<Timers<TTransaction>, 'schedule'>,
  contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
  message: Payload<TInput> | PayloadOf<TContract>,
  options: RecurringOptions<NoInfer<TTransaction>>,
): Promise<Omit<TimerReceipt, 'id'>> {
  const marked = { ...options, [recurs]: true } as unknown as ScheduleOptions<TTransaction>
  return toCaller(
    sender
      .schedule<T, TInput, TContract>(contract, message, marked)
      .then(({ outcome, isRepeat }) => ({ outcome, ...(isRepeat && { isRepeat }) })),
  )
}
