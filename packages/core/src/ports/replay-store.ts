import type { Listed, ListRange } from './list-range.ts'

/** Selects published messages of the outbox. A message must match every member. */
export interface ReplayFilter {
  /** Only the events of these streams. @defaultValue all streams */
  readonly streams?: readonly string[]
  /** Only these contracts, which may also be commands. @defaultValue all events, and no other messages */
  readonly contracts?: readonly string[]
  /** Only messages stored at or after this time. @defaultValue no limit */
  readonly from?: Date | undefined
  /** Only messages stored before this time. @defaultValue no limit */
  readonly before?: Date | undefined
}

/** Some messages of the outbox. */
export interface ReplaySpan {
  /** Their number. */
  readonly count: number
  /** When the earliest was stored. */
  readonly firstAt: Date
  /** When the latest was stored. */
  readonly lastAt: Date
}

/** What the outbox has for a filter. */
export interface ReplaySurvey {
  /** The messages that can be replayed; absent if there are none. */
  readonly retained?: ReplaySpan
  /** The messages whose payloads retention has deleted. Their streams are unknown, so only contract and time select them. */
  readonly deleted?: ReplaySpan
  /** When the first published message that still has a record was stored, whatever the filter. */
  readonly recordedSince?: Date
}

/** The audit entry and the progress of a replay. */
export interface Replay {
  /** Its UUID. */
  readonly id: string
  /** When it began. */
  readonly at: Date
  /** Who began it. */
  readonly actor: string
  /** Why it was begun. */
  readonly reason: string
  /** What it selects. */
  readonly filter: ReplayFilter
  /** Number of messages that it has queued for the relay. */
  readonly queued: number
  /** How many of those it still waits for. */
  readonly pending: number
  /** How many of those it does not wait for, because they are dead letters or their ordering key has one. */
  readonly blocked: number
  /** Number of messages that it has passed because retention had deleted their payloads; see {@link ReplaySurvey.deleted}. */
  readonly deleted: number
  /** Whether it has reached its last message, and none is pending. */
  readonly isFinished: boolean
}

/** Returns published messages to the queue of the outbox, under their ids and sequences. */
export interface ReplayStore {
  /** Counts messages. It needs read permission only. */
  survey(filter: ReplayFilter): Promise<ReplaySurvey>
  /** Records a replay, which ends with the last message that has been published so far. */
  begin(replay: Pick<Replay, 'id' | 'actor' | 'reason' | 'filter'>): Promise<void>
  /**
   * Atomically queues some of the next messages in sequence order, sets their `replayId`, and records the progress. It
   * queues at most `limit`, and none while `maxPending` or more are pending. Resolves to undefined for an unknown replay.
   */
  advance(
    id: string,
    bounds: { readonly limit: number; readonly maxPending: number },
  ): Promise<ReplayStep | undefined>
  /** Replays, newest first. */
  list(range: ListRange): Promise<readonly Listed<Replay>[]>
}

/** The result of {@link ReplayStore.advance}. */
export interface ReplayStep {
  /** The replay after the step. */
  readonly replay: Replay
  /** Number of messages that the step has queued. */
  readonly queued: number
  /** Whether nothing has changed, so that the replay has to wait for the relay. */
  readonly isIdle: boolean
}
