import type { Failure } from '@litebus/core'
import type { RedriveRequest } from './arguments.ts'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'
import type { DeadLetterGroup } from './groups.ts'

/** The result of one step for one dead letter. */
export type MoveResult =
  | { readonly kind: 'done' }
  /** The message was already handled: its receiver deduplicates the copy. */
  | { readonly kind: 'absorbed' }
  /** It stays where it is. */
  | { readonly kind: 'kept'; readonly failure: Failure }

/** The outcome of a message after its redrive. */
export type Aftermath = 'completed' | 'failedAgain' | 'pending' | 'untold'

/** How letters are moved. */
export interface Move {
  /** Id of the redrive; it is set on the copies. */
  readonly redriveId: string
  /** Where they go. @defaultValue where they came from */
  readonly target?: string
}

/** What a place knows about the parents, child jobs and steps of its dead letters. */
export interface Relatives {
  /** The reasons why some may be redriven only with `alone`, by message id. */
  refusals(letters: readonly DeadLetter[]): Promise<ReadonlyMap<string, string>>
  /** Counts the other messages that a request changes. */
  describe(
    letters: readonly DeadLetter[],
    request: RedriveRequest,
  ): Promise<{
    readonly count: number
    /** How many of them are dead letters that are redriven. */
    readonly revived?: number
  }>
  /** Calls `move` with these dead letters and those that return with them, in the order in which they have to move. */
  along(
    letters: readonly DeadLetter[],
    request: RedriveRequest,
    move: (all: readonly DeadLetter[]) => Promise<void>,
  ): Promise<void>
  /** The ids of the redriven jobs that have got further, though they are unfinished. `isLastLook` is true when a stage times out. */
  advanced(letters: readonly DeadLetter[], isLastLook: boolean): Promise<ReadonlySet<string>>
  /** The ids of the workflows that have failed in a step which no redrive repeats. */
  finalFailures?(letters: readonly DeadLetter[]): Promise<ReadonlySet<string>>
}

/** A place opened for reading. The dead letters that it returned are held until it is closed. */
export interface OpenPlace {
  /** The dead letters found, up to the requested limit. */
  readonly letters: readonly DeadLetter[]
  /** Whether the place has more dead letters than the limit. */
  readonly hasMore: boolean
  /** Set with `hasMore` if all visible dead letters were read, and the broker may only hide others behind them. */
  readonly isMoreUncertain?: boolean
  /** Number of messages that the broker reported for the place, which may be an estimate. */
  readonly total?: number | undefined
  /** The destination of a dead letter; undefined if unknown. */
  targetOf(letter: DeadLetter, target?: string): string | undefined
  /** Whether a target is this place itself, under whatever name. */
  isItself(target: string): boolean
  /**
   * Called before each `publish` with all remaining dead letters, in order. Returns how many of the first can be
   * published now, at least one. Absent if all can.
   */
  load?(upcoming: readonly DeadLetter[]): Promise<number>
  /**
   * Called before each `purge`: reacquires dead letters after a lost connection. Absent if the place does not need
   * that.
   */
  reclaim?(letters: readonly DeadLetter[]): Promise<void>
  /** Publishes dead letters and waits for the confirms, without removing them. Returns one result each, in order. */
  publish(letters: readonly DeadLetter[], move: Move): Promise<readonly MoveResult[]>
  /** Removes dead letters from their place. Returns one result each, in order. */
  settle(letters: readonly DeadLetter[]): Promise<readonly MoveResult[]>
  /** Deletes dead letters. Returns one result each, in order. */
  purge(letters: readonly DeadLetter[]): Promise<readonly MoveResult[]>
  /** Whether `publish` also removes dead letters, so that any that is still there has not been published. */
  readonly settlesOnPublish?: boolean
  /** Whether redriven messages that are dead-lettered again can be detected. */
  readonly seesReturns: boolean
  /**
   * Returns the outcomes of redriven messages. `pending`: known to be waiting. `untold`: unknown, for example because
   * there is no store to query.
   */
  aftermath(letters: readonly DeadLetter[], since: Date, move: Move): Promise<readonly Aftermath[]>
  /** Whether messages wait at a target that has no consumer; false if that is unknown. */
  lacksConsumer?(target: string): Promise<boolean>
  /** Those of the given letter ids that are known to have left the place. */
  removedOf?(letterIds: readonly string[]): Promise<readonly string[]>
  /** The message ids of those that an operator has skipped. Present for inbox and outbox in `@litebus/operations`. */
  skippedOf?(letters: readonly DeadLetter[]): Promise<ReadonlySet<string>>
  /** Set if an operator has asked for the cancelled messages among `letters`, so that a redrive takes them. */
  readonly takesCancelled?: boolean
  /** Present for the inbox in `@litebus/operations`. */
  readonly relatives?: Relatives
  /** Releases the held dead letters. */
  close(): Promise<void>
}

/** A place that stores dead letters: the rows of a store, a queue or a topic. */
export interface DeadLetterPlace {
  /** Name for operators, unique among the places of one tool. */
  readonly name: string
  /** The user of the connection. A redrive requires a user other than the application's. */
  readonly principal?: string
  /** The side effects or limits of reading, in one sentence; absent if there are none. */
  readonly trace?: string
  /** The side effects of a redrive on the remaining dead letters, in one sentence; absent if there are none. */
  readonly cost?: string
  /** Whether copies keep the types of headers. @defaultValue false */
  readonly keepsHeaderTypes?: boolean
  /** Age in milliseconds at which the broker deletes dead letters. @defaultValue never */
  readonly retentionMs?: number
  /** Whether `open` applies its `filter`. @defaultValue false */
  readonly canSearch?: boolean
  /** Groups all matching dead letters, without a limit. @defaultValue those that `open` returns are grouped */
  groups?(filter: DeadLetterFilter): Promise<readonly Omit<DeadLetterGroup, 'redrives'>[]>
  /**
   * Opens the place with at most `limit` dead letters. `onlyLooks` promises that nothing is moved or deleted, so a
   * place that supports browsing need not hold them. A place that can search counts only dead letters that match
   * `filter`.
   *
   * @throws InvalidOperationError if reading could lose a dead letter.
   */
  open(
    limit: number,
    options?: { readonly onlyLooks?: boolean; readonly filter?: DeadLetterFilter },
  ): Promise<OpenPlace>
}
