import type { Listed, ListRange } from './list-range.ts'

/** Selects published messages of the outbox. A message must match every member. */
export interface ReplayFilter {
  /** Only this service handles the events, and its commands are included. @defaultValue all subscribers */
  readonly to?: string
  /**
   * Copies messages of the inbox to this handler group of the same service, without a broker: those of its contracts that
   * only other groups have. @defaultValue the outbox is replayed
   */
  readonly group?: string
  /** Only the messages with these ids, which may also be commands. @defaultValue any id */
  readonly ids?: readonly string[]
  /** Only these ordering keys. @defaultValue any key, or none */
  readonly orderingKeys?: readonly string[]
  /** Only these tenants. @defaultValue any tenant, or none */
  readonly tenants?: readonly string[]
  /**
   * Sets of contracts whose messages replace each other. A message is omitted if its ordering key has a later one of its set,
   * so that it cannot overwrite newer data. @defaultValue none
   */
  readonly newestOnly?: readonly (readonly string[])[]
  /** Only the events of these streams. @defaultValue all streams */
  readonly streams?: readonly string[]
  /** Only these contracts, which may also be commands. @defaultValue all events, and no other messages */
  readonly contracts?: readonly string[]
  /** Only messages stored at or after this time. @defaultValue no limit */
  readonly from?: Date
  /** Only messages stored before this time. @defaultValue no limit */
  readonly before?: Date
  /**
   * The plan that was confirmed, with its number of messages. Only messages that were stored, and in the outbox also published, by
   * its millisecond match. One that another replay has published again counts as published. `act` sets it. @defaultValue no limit
   */
  readonly plan?: { readonly at: Date; readonly count: number }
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

/** Retained messages of one contract that match the times, ids, keys and tenants of a filter, but are not replayed. */
export interface ReplayOmission {
  /** Their contract. */
  readonly contractName: string
  /** Their service, if they are commands. */
  readonly receiver?: string
  /** Whether `newestOnly` omits them. Otherwise, their stream, contract or receiver is not selected. */
  readonly isSuperseded: boolean
  /** Their number. */
  readonly count: number
}

/** What the outbox has for a filter. */
export interface ReplaySurvey {
  /** The messages of `retained` by contract and receiver; absent if there are none. */
  readonly selected?: readonly Omit<ReplayOmission, 'isSuperseded'>[]
  /** What the filter leaves out; absent if nothing. */
  readonly omitted?: readonly ReplayOmission[]
  /** The contracts of the retained messages that have an ordering key; absent if there are none. */
  readonly keyedContracts?: readonly string[]
  /** The messages that can be replayed; absent if there are none. */
  readonly retained?: ReplaySpan
  /** The messages whose payloads are deleted or erased. Their streams and receivers are unknown, and do not narrow the count. */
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
  /**
   * The id of the dead letter that keeps a replay from continuing. A replay waits if its next message is still in the queue
   * because another replay has queued it for one receiver. That wait lasts if the message is a dead letter, or is behind one.
   * It needs read permission only.
   */
  blockerOf(id: string): Promise<string | undefined>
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
