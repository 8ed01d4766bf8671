import type { NewMessage, Visibility } from '../messages/new-message.ts'

/** Identifies a timer. */
export interface TimerKey {
  /** Contract of its message. */
  readonly contractName: string
  /** Tenant of its message; absent means the unscoped partition. */
  readonly tenantId?: string | undefined
  /** The business key, such as an order id. */
  readonly key: string
}

/** `alreadyStarted`: the timer was due, and its message is in the inbox. That is remembered for seven days. */
export type CancelOutcome = 'cancelled' | 'alreadyStarted' | 'notFound'

/** The state of one recurring message under one expression. Times are milliseconds since the epoch. */
export interface ScheduleRow {
  /** Name of the schedule. */
  readonly name: string
  /** Cron expression and time zone. */
  readonly expression: string
  /** The next tick. */
  readonly nextAt: number
  /** The last tick that wrote a message. */
  readonly lastAt?: number | undefined
}

/** Timers and schedules at one moment. Times are milliseconds since the epoch, by the store's clock. */
export interface TimerState {
  /** The current time. */
  readonly now: number
  /** Due time of the earliest pending timer. */
  readonly nextTimerAt: number | undefined
  /** All schedules. */
  readonly schedules: readonly ScheduleRow[]
}

/** Messages that enter the inbox later. Until then they hold no ordering key. */
export interface TimerStore<TTransaction = unknown> {
  /** Sets a timer. `rescheduled`: it replaces a pending one of the same contract, tenant and key. */
  set(
    timer: { readonly key: string; readonly message: NewMessage; readonly due: Visibility },
    transaction?: TTransaction,
  ): Promise<'scheduled' | 'rescheduled'>
  /** Removes a pending timer. It does not fire while the transaction is open. */
  cancel(timer: TimerKey, transaction?: TTransaction): Promise<CancelOutcome>
  /** Reads the state, in one statement. */
  state(): Promise<TimerState>
  /** Atomically moves one batch of due timers to the inbox, earliest first, and returns their number. */
  fire(rowsOf: (message: NewMessage) => readonly NewMessage[]): Promise<number>
  /**
   * Atomically stores a schedule and appends messages to the inbox, if its next tick is still `expectedAt` (undefined: if
   * it does not exist). Deletes the other expressions of its name that are more than an hour overdue.
   */
  advance(
    schedule: ScheduleRow,
    expectedAt: number | undefined,
    messages: readonly NewMessage[],
  ): Promise<boolean>
}
