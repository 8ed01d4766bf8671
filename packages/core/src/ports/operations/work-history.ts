import type { Axis } from '../../api/messages/message-state.ts'
import type { FailureRecord } from '../queue/lease.ts'
import type { Listed, ListRange } from './list-range.ts'
import type { Timing, WorkCount } from './work-lists.ts'

/** The sums over the timed messages of a group. */
export interface TimingSum extends Timing, WorkCount {
  /** The longest run. */
  readonly maxRunMs: number
}

/** What happened in one interval. */
export interface HistoryPoint {
  /** Start of the interval. */
  readonly at: Date
  /** Messages that succeeded. */
  readonly succeeded: number
  /** Messages that became dead letters, even if they were redriven or purged later. */
  readonly deadLettered: number
  /** Messages that were cancelled, and that the store still has; absent if there are none. */
  readonly cancelled?: number
  /** The largest sampled number of unfinished messages, except delayed ones. */
  readonly backlog: number
  /** The greatest sampled age of one of them, in milliseconds. */
  readonly oldestAgeMs: number
}

/** A dead letter that has been redriven or purged. */
export interface PastFailure {
  /** Id of its message. */
  readonly id: string
  /** Name of its contract. */
  readonly contractName: string
  /** Its handler group, or `default`. */
  readonly group: string
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** When it became a dead letter. */
  readonly at: Date
  /** Its failed attempts. Their texts are deleted with the payload. */
  readonly failures: readonly FailureRecord[]
}

/** Keeps the counts, timings and failures of the past. */
export interface WorkHistory {
  /** Stores counts and a sample of the backlog, and deletes expired history. Returns whether more is left to do. */
  record(axis: Axis): Promise<boolean>
  /** The non-empty intervals since a time. They start at multiples of `stepMs`, which is a whole number of minutes. */
  history(
    axis: Axis,
    window: { readonly from: Date; readonly stepMs: number; readonly group?: string | undefined },
  ): Promise<readonly HistoryPoint[]>
  /** Successes per minute by group, over the last five minutes that have been counted. */
  throughput(axis: Axis): Promise<readonly WorkCount[]>
  /** The timings of each group in the last `windowMs`, by default an hour. */
  timings(axis: Axis, windowMs?: number): Promise<readonly TimingSum[]>
  /** Former dead letters, the last removed first, without cancelled messages; with an id, all of that message. */
  pastFailures(axis: Axis, id: string | undefined, range: ListRange): Promise<readonly Listed<PastFailure>[]>
}
