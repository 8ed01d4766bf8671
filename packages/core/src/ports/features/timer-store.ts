import type { NewMessage, Visibility } from '../../api/messages/new-message.ts'
import type { EndedElsewhere } from '../operations/message-query.ts'

/** Identifies a timer. */
export interface TimerKey {
  /** Contract of its message. */
  readonly contractName: string
  /** Tenant of its message. @defaultValue none */
  readonly tenantId?: string | undefined
  /** The business key, such as an order id. */
  readonly key: string
}

/**
 * The result of cancelling a timer. `alreadyStarted` means that a handler has started for the timer's message; LiteBus
 * remembers that for seven days.
 */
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
  /** An instance has followed this expression at least until this time. */
  readonly checkedAt?: number | undefined
  /** When an operator last asked for an extra message. `advance` does not change it. */
  readonly requestedAt?: number | undefined
  /** What its last ticks did. */
  readonly outcome?:
    | {
        /** Id of its last message. */
        readonly messageId?: string | undefined
        /** The id of its latest inbox row in each handler group. Absent if its ticks are never merged. */
        readonly rowIds?: readonly string[] | undefined
        /** The last `requestedAt` for which a message was written. */
        readonly servedAt?: number | undefined
        /** The first of the ticks that are being skipped because the last message is unfinished. */
        readonly skippingSince?: number | undefined
        /** Its last error. */
        readonly error?: { readonly at: number; readonly text: string } | undefined
        /** Whether no tick has succeeded since that error. */
        readonly isFailing?: boolean | undefined
      }
    | undefined
}

/** An inbox row that is waiting for its first run. A row that has postponed itself, as a sleeping workflow does, has had that run. */
export interface UnstartedRow {
  /** Its id. */
  readonly id: string
  /** Its handler group, or `default`. */
  readonly group: string
}

/** Timers and schedules at one moment. Times are milliseconds since the epoch, by the store's clock. */
export interface TimerState {
  /** The current time. */
  readonly now: number
  /** Due time of the earliest pending timer. */
  readonly nextTimerAt: number | undefined
  /** All schedules. */
  readonly schedules: readonly ScheduleRow[]
  /**
   * Whether there are triggers for {@link TimerStore.merge} to apply. A trigger is a stored request for a unique or
   * debounced job. Until it is merged, it counts as a pending timer.
   */
  readonly hasTriggers?: boolean
}

/** How a timer is set or cancelled. */
export interface TimerCall {
  /**
   * A UUID that identifies the call. A later call with the same id changes nothing, and returns the outcome of the
   * first call.
   */
  readonly callId?: string | undefined
  /** The `messageId` of the calling handler. The store remembers the call until that message has ended, and for 30 days more. */
  readonly senderId?: string | undefined
  /**
   * The `callId` values of earlier calls that the store is to forget, unless this call is a repeat. If the list has
   * this call's own `callId`, the call does not count as a repeat, and replaces the record of the earlier call.
   */
  readonly undoes?: readonly string[]
  /**
   * Set in a rerun. `id` is a UUID for the timer, under which the store records each change that a rerun makes.
   * `position` is the `rerunPosition` of the handled message.
   *
   * A call whose `callId` was recorded before that change counts as new, with two exceptions:
   *
   * - Its message has an earlier position than the message that made the change.
   * - Its message is the one that made the change, and has already made this call in a rerun.
   */
  readonly rerunMark?: { readonly id: string; readonly position: number } | undefined
  /** Called if the `callId` of a `set` is known, with the message id of the first call. */
  readonly onRepeat?: (messageId: string) => void
  /**
   * If true, the call first waits for all other open transactions that have set this flag. Such transactions lock many
   * timers in any order, and could otherwise deadlock.
   */
  readonly isSerialized?: boolean
}

/** How a timer that has not started reacts to the next `set`, and whether it repeats. */
export interface TimerRules {
  /**
   * Sets a deadline for the due time, which later calls with this option cannot extend.
   *
   * If the timer has fired and the deadline has passed, such a call leaves the timer's message in the inbox, and starts
   * a new timer. It does not do so if an earlier message of the timer is also waiting there. A `cancel` withdraws both
   * the message and the new timer.
   */
  readonly maxWaitMs?: number | undefined
  /**
   * If a unique timer with this key is pending, or all its rows are waiting in the inbox, the call joins that timer
   * instead of replacing it. The timer's message keeps its id and metadata, and does not start while the transaction
   * is open. Its due time can become later only with `maxWaitMs`.
   *
   * A pending timer takes the call's body and contract version. The rows in the inbox take the body of a trigger when
   * that is merged. If one of them is leased or has another version, a trigger with another body starts a new timer.
   */
  readonly isUnique?: boolean | undefined
  /** Called with the message id of the timer that the call has joined. */
  readonly onJoin?: (messageId: string) => void
  /** Keeps the timer pending when it fires. Replacing a series of the same `recurrence` keeps its times. */
  readonly series?: TimerSeries | undefined
}

/** A timer to set. */
export interface NewTimer extends TimerCall, TimerRules {
  /** Its business key. */
  readonly key: string
  /** Its message. */
  readonly message: NewMessage
  /** When it fires. */
  readonly due: Visibility
  /**
   * For a trigger of a job: if the trigger joins another message, `JobStore.read` reports that the job has moved to the
   * id of that message.
   */
  readonly isJob?: boolean
  /**
   * Lets the store replace the random id of the message with an id that is the same after a restore. The store derives
   * a series of ids from this text, and takes the first that is not reserved. That id stays reserved for 30 days after
   * the due time, unless a call replaces or cancels the timer before it fires. A store may ignore this option.
   */
  readonly idSeed?: string | undefined
  /** Called with the message id that the store has derived from `idSeed`. */
  readonly onDerive?: (messageId: string) => void
}

/** The state of a recurring timer. */
export interface TimerSeries {
  /** Its interval, or its cron expression and time zone. Opaque to the store. */
  readonly recurrence: string
  /** The nominal time of its next tick, in milliseconds since the epoch. Moving the timer does not change it. */
  readonly tickAt: number
  /**
   * True omits a tick while a row of the previous one is waiting or leased. False lets ticks overlap, and differs from absent.
   */
  readonly skipsOverlap?: boolean
}

/** The result of firing a recurring timer. Times are milliseconds since the epoch. */
export interface TimerTick {
  /** The message to append, if any. */
  readonly message?: NewMessage
  /** True appends it despite {@link TimerSeries.skipsOverlap}. */
  readonly isOwed?: boolean
  /** True lets {@link TimerSeries.skipsOverlap} omit it only if {@link TimerStore.isUnderWay} holds for the previous one. */
  readonly waitsForUnstarted?: boolean
  /** True omits its row for each group whose latest row is an {@link UnstartedRow} with the same body and contract version. */
  readonly merges?: boolean
  /** The new {@link TimerSeries.tickAt}. */
  readonly tickAt: number
  /** The new due time. */
  readonly dueAt: number
}

/** Options of {@link TimerStore.fire}. */
export interface FireOptions {
  /** Computes the tick of a recurring timer that became due at `dueAt`. Without this function, recurring timers do not fire. */
  readonly tickOf?: (
    timer: TimerSeries & { readonly key: string; readonly message: NewMessage; readonly dueAt: number },
  ) => TimerTick
  /** Gives the messages a `timerId`, so that they can be cancelled until `startTimers`. @defaultValue false */
  readonly isCancellable?: boolean
  /** Fires only the unique timers that have a `timerOrderingKey`. @defaultValue false */
  readonly onlyJobs?: boolean
  /** The caller merges the triggers itself. @defaultValue false */
  readonly isMerged?: boolean
  /** Called with each row of a tick that is omitted, because an earlier one has not started. */
  readonly onMerge?: ((row: NewMessage) => void) | undefined
  /** Called for a timer that the inbox has refused, with the message that became a dead letter in its place. */
  readonly onDeadLetter?: (message: NewMessage, error: unknown) => void
}

/** The part of an inbox through which its processors take part in timers. */
export interface TimerInbox {
  /**
   * Called before a handler runs for the messages with these values of `timerId`. Returns the ids of the timers that
   * were cancelled. The other timers can no longer be cancelled afterwards. While an open transaction is cancelling one
   * of the timers, returns undefined and changes nothing.
   */
  startTimers(timerIds: readonly string[]): Promise<readonly string[] | undefined>
  /** Forgets these values of {@link TimerCall.callId}. */
  forgetTimerCalls(callIds: readonly string[]): Promise<void>
}

/** Messages that enter the inbox later. Until then they hold no ordering key. */
export interface TimerStore<TTransaction = unknown> {
  /**
   * Sets a timer. Returns `rescheduled` if that replaces a timer with the same contract, tenant and key whose handler
   * has not started.
   */
  set(timer: NewTimer, transaction?: TTransaction): Promise<'scheduled' | 'rescheduled'>
  /**
   * Like `set`, for a timer that is still being prepared. Binds to the transaction immediately, and precedes its later
   * calls for timers.
   */
  setWhenReady(timer: Promise<NewTimer>, transaction: TTransaction): Promise<'scheduled' | 'rescheduled'>
  /**
   * Stores requests for unique or debounced timers, called triggers: all of them or none. Unlike `setWhenReady`, it
   * neither waits for other transactions nor makes them wait.
   *
   * A trigger takes effect when it is merged into its timer, after its commit, so the returned outcomes are
   * predictions. `onJoin` names only a job that starts after that commit. A `cancel`, or a `set` that is not unique,
   * overrides the triggers that it sees.
   *
   * No dead letter blocks a `timerOrderingKey`.
   */
  trigger(
    timers: readonly NewTimer[] | Promise<readonly NewTimer[]>,
    transaction?: TTransaction,
  ): Promise<readonly ('scheduled' | 'rescheduled')[]>
  /**
   * Applies one batch of committed triggers to the timers that are not locked, and returns whether more may be left.
   * `fire` also merges triggers, and `startTimers` merges those of the timers that it is given.
   */
  merge(): Promise<boolean>
  /** Removes a timer that has not started. It does not start while the transaction is open. */
  cancel(timer: TimerKey & TimerCall, transaction?: TTransaction): Promise<CancelOutcome>
  /**
   * Whether a timer or a unique send with this contract and key exists whose handler has not started. The store
   * may stop after 1,000 timers with this key. See `JobStore.hasKey` for the last two parameters.
   */
  hasKey(contractName: string, key: string, withTenant: boolean, transaction?: TTransaction): Promise<boolean>
  /** Reads the state, in one statement. */
  state(): Promise<TimerState>
  /** Atomically moves one batch of due timers to the inbox, by due time and then in the order in which they were set, and returns their number. */
  fire(rowsOf: (message: NewMessage) => readonly NewMessage[], options?: FireOptions): Promise<number>
  /** Selects the rows with these ids that are waiting for their first run. */
  findUnstarted(rowIds: readonly string[]): Promise<readonly UnstartedRow[]>
  /**
   * Whether work is under way for one of these unfinished rows, or for the first row of its ordering key if that has the same
   * contract. That is so for a row that is leased, has used an attempt, has steps, or waits out a postponement. A row that was only
   * prefetched and released is not under way.
   */
  isUnderWay(rowIds: readonly string[]): Promise<boolean>
  /** The number of pending timers by contract name. Reads all of them. */
  countPending(): Promise<ReadonlyMap<string, number>>
  /** Deletes one batch of expired records of fired timers and of calls. Returns whether more may be left. */
  prune(elsewhere?: EndedElsewhere): Promise<boolean>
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
