/* The decisions about timers that every store makes in the same way. Times are milliseconds since the epoch. */
import { defaultGroup } from '../../api/messages/group-copy.ts'
import type { NewMessage } from '../../api/messages/new-message.ts'
import type { FireOptions, TimerCall, TimerSeries, UnstartedRow } from '../../ports/features/timer-store.ts'

/** The members of a timer that decide when it fires. */
export interface TimerTimes {
  /** When it is due or, once it has fired, when it did. */
  readonly at: number
  /** The time after which further calls cannot delay it; see `TimerRules.maxWaitMs`. */
  readonly deadline?: number | undefined
  /** See `TimerRules.isUnique`. */
  readonly isUnique?: boolean | undefined
  /** Present if it recurs. */
  readonly series?: TimerSeries | undefined
  /** Its message. It is absent once the timer has fired. */
  readonly message?:
    (Pick<NewMessage, 'orderingKey' | 'contractVersion'> & { readonly body: unknown }) | undefined
}

/** What a store records of a call that has a `callId`, and under the id of a `rerunMark`. */
export interface RecordedCall {
  /** Orders the records of one timer. */
  readonly order: number
  /** The position of the `rerunMark` of the call, if it had one. */
  readonly position?: number | undefined
}

/** Applies the deadline of a timer, and the times that it inherits from the waiting one that it replaces. */
export function withTimes<T extends TimerTimes>(next: T, old: TimerTimes | undefined): T {
  if (old?.series !== undefined && old.series.recurrence === next.series?.recurrence)
    return { ...next, at: old.at, series: { ...next.series, tickAt: old.series.tickAt } }
  if (next.deadline === undefined) return next
  const deadline = Math.min(next.deadline, old?.deadline ?? Infinity)
  return { ...next, deadline, at: Math.min(next.at, deadline) }
}

/** The pending unique timer `old` after `next` has joined it. It keeps its message, and becomes later only with a deadline. */
export function joinedTimer<T extends TimerTimes>(next: T, old: T): T {
  const at = next.deadline === undefined ? Math.min(old.at, next.at) : next.at
  const { body, contractVersion } = next.message ?? {}
  return withTimes({ ...next, at, message: old.message && { ...old.message, body, contractVersion } }, old)
}

/** Whether a debounced timer has fired and its deadline has passed, so that `next` leaves its message in the inbox. */
export function isPastDeadline(old: TimerTimes | undefined, next: TimerTimes, now: number): boolean {
  return (
    next.deadline !== undefined &&
    next.isUnique !== true &&
    old?.message === undefined &&
    (old?.deadline ?? Infinity) <= now
  )
}

/** Whether `FireOptions.onlyJobs` selects a timer. */
export function isUniqueJob({ isUnique, message }: TimerTimes): boolean {
  return isUnique === true && message?.orderingKey?.startsWith('unique:') === true
}

/**
 * Whether a call counts as new although its `callId` is `known`, because a rerun has changed the timer since. `changed` is
 * the record under the id of its mark. See `TimerCall.rerunMark`.
 */
export function isOutdatedCall(
  known: RecordedCall,
  changed: RecordedCall | undefined,
  rerunMark: TimerCall['rerunMark'],
): boolean {
  const { order = 0, position = 0 } = changed ?? {}
  if (rerunMark === undefined || order <= known.order) return false
  return position < rerunMark.position || (position === rerunMark.position && known.position === undefined)
}

/**
 * Merges a tick into the earlier ones that have not started. Such a row will run after the time of this tick, and so stands for it in
 * its group. Returns the rows of the tick that are left to append, and the id of the latest row of each group.
 */
export function mergeTick(
  rows: readonly NewMessage[],
  unstarted: readonly UnstartedRow[],
  onMerge: FireOptions['onMerge'],
): { readonly rows: readonly NewMessage[]; readonly rowIds: string[] } {
  const waiting = new Map(unstarted.map(({ group, id }) => [group, id]))
  for (const row of rows) if (waiting.has(row.group ?? defaultGroup)) onMerge?.(row)
  return {
    rows: rows.filter(({ group = defaultGroup }) => !waiting.has(group)),
    rowIds: rows.map(({ id, group = defaultGroup }) => waiting.get(group) ?? id),
  }
}
