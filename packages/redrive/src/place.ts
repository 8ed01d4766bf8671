import type { Failure } from '@litebus/core'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'

/** What became of one step of a letter. */
export type MoveResult =
  | { readonly kind: 'done' }
  /** It was handled before: what comes again is a duplicate, which its receiver takes for done. */
  | { readonly kind: 'absorbed' }
  /** It stays where it is. */
  | { readonly kind: 'kept'; readonly failure: Failure }

/** What became of a message after its redrive. */
export type Aftermath = 'completed' | 'failedAgain' | 'pending' | 'untold'

/** How letters are moved. */
export interface Move {
  /** Name of the redrive; it travels with the copies. */
  readonly redriveId: string
  /** Where they go. @defaultValue where they came from */
  readonly target?: string
}

/** A place that is being looked at. What it has handed out is held for as long as it is open. */
export interface OpenPlace {
  /** Letters that are there, at most as many as were asked for. */
  readonly letters: readonly DeadLetter[]
  /** Whether there are more than that. */
  readonly hasMore: boolean
  /** Where a letter would go. Undefined where nothing tells. */
  targetOf(letter: DeadLetter, target?: string): string | undefined
  /** Whether a target is this place itself, under whatever name. */
  isItself(target: string): boolean
  /**
   * Is asked before each `publish`, with all letters that are still to move, in their order. Answers how many of the first
   * can be published now, at least one. Absent where all can.
   */
  load?(upcoming: readonly DeadLetter[]): Promise<number>
  /** Is asked before each `purge`: takes hold of letters again that were lost with a connection. Absent where none is needed. */
  reclaim?(letters: readonly DeadLetter[]): Promise<void>
  /** Publishes letters and waits for confirmation; answers slot by slot. They stay in their place. */
  publish(letters: readonly DeadLetter[], move: Move): Promise<readonly MoveResult[]>
  /** Takes letters off their place; answers slot by slot. */
  settle(letters: readonly DeadLetter[]): Promise<readonly MoveResult[]>
  /** Deletes letters; answers slot by slot. */
  purge(letters: readonly DeadLetter[]): Promise<readonly MoveResult[]>
  /** Whether `publish` takes letters off their place as well, so that one that lies there has not been published. */
  readonly settlesOnPublish?: boolean
  /** Whether letters that come back are seen. */
  readonly seesReturns: boolean
  /**
   * Tells what became of redriven messages: `pending` is known to wait, of `untold` nothing is known, as where no database
   * tells.
   */
  aftermath(letters: readonly DeadLetter[], since: Date, move: Move): Promise<readonly Aftermath[]>
  /** Gives back what it holds. */
  close(): Promise<void>
}

/** A place where dead letters lie: rows of a store, a queue, a topic. */
export interface DeadLetterPlace {
  /** Name for operators, unique among the places of one tool. */
  readonly name: string
  /** Who works there: the user of the connection. A redrive needs another one than the application. */
  readonly principal?: string
  /** What looking changes, in a sentence; absent where it changes nothing. */
  readonly trace?: string
  /** What a redrive changes of letters that stay, in a sentence; absent where it changes nothing. */
  readonly cost?: string
  /** Whether copies keep the types of headers. @defaultValue false */
  readonly keepsHeaderTypes?: boolean
  /** Age in milliseconds at which a log deletes its letters. @defaultValue never */
  readonly retentionMs?: number
  /**
   * Opens it with at most so many letters. `onlyLooks` promises that nothing is moved or deleted, so that nothing has to be
   * held where the place can show its letters without that. A place that can search counts only the letters that
   * `filter` means.
   *
   * @throws InvalidOperationError where looking could lose a letter.
   */
  open(
    limit: number,
    options?: { readonly onlyLooks?: boolean; readonly filter?: DeadLetterFilter },
  ): Promise<OpenPlace>
}
