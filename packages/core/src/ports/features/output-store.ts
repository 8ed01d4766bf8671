import type { Lease } from '../queue/lease.ts'

/** Some consecutive values of one step of a job, or the reset of that step. */
export interface OutputEntry {
  /** Numbers the entries of a job from 1. The holder of the lease chooses it. */
  readonly position: number
  /** The name of the step, or the empty text in a plain job. */
  readonly step: string
  /** The values as a JSON array, which may be encrypted. Absent for a reset. */
  readonly value?: string | undefined
  /** The bytes of the values before their encryption. */
  readonly size: number
}

/** New entries of one job, in the order of their positions. */
export interface OutputBatch {
  /** The lease of the job. */
  readonly lease: Lease
  /** The entries. */
  readonly entries: readonly OutputEntry[]
}

/** Where a reader continues. */
export interface OutputCursor {
  /** The row of the job. */
  readonly id: string
  /** The last position that it has read, or 0. */
  readonly after: number
}

/** The entries after a cursor, in the order of their positions. */
export interface OutputPage {
  /** The entries. */
  readonly entries: readonly OutputEntry[]
  /** False if the job had no further entry. */
  readonly hasMore: boolean
}

/** The output of jobs. It follows a job that moves, is copied by a rerun, and is deleted with the payload. */
export interface OutputStore {
  /**
   * Stores each batch whose lease stands. It waits for no lock: `busy` means that the row is locked. It ignores a position
   * that exists, so a call can be repeated. A reset deletes the earlier entries of its step.
   */
  append(batches: readonly OutputBatch[]): Promise<readonly ('stored' | 'busy' | 'lost')[]>
  /** Reads one page for each cursor. A page ends once it has `maxEntries`, or its sizes add up to `maxBytes`. */
  read(
    cursors: readonly OutputCursor[],
    limits: { readonly maxEntries: number; readonly maxBytes: number },
  ): Promise<readonly OutputPage[]>
  /** For each step of a row that has entries: its last position, and the sum of its sizes. */
  summarize(id: string): Promise<readonly Omit<OutputEntry, 'value'>[]>
  /** For each row, a number that is 0 while its steps have no children, and changes whenever it sends more. */
  countChildren(ids: readonly string[]): Promise<readonly number[]>
}
