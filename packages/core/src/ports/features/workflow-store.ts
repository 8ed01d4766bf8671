import type { Lease } from '../queue/lease.ts'
import type { WorkflowLifetime } from './workflow-lifetime.ts'

/** A signal on its way to a job. */
export interface NewSignal {
  /** A UUID. A job accepts each once. */
  readonly id: string
  /** The row of the job. The store follows it if it has moved. */
  readonly jobId: string
  /** Selects the row instead of `jobId`, as `JobStore.findByKey` does, but within the transaction. */
  readonly jobKeys?: readonly string[] | undefined
  /** The contract that the job must have. */
  readonly jobName: string
  /** The tenant that the job must have. */
  readonly tenantId: string | undefined
  /** The name of the signal's contract. */
  readonly name: string
  /** Its version and payload, which may be encrypted. */
  readonly value: string
  /** The most signals that the job may have with this one, and the most bytes in their values. */
  readonly limits: { readonly count: number; readonly bytes: number }
  /** Whether a dead letter stores it too, for its redrive. */
  readonly keepIfFailed?: boolean | undefined
  /** Whether the job may end without receiving it. It then becomes no dead letter. @defaultValue false */
  readonly isOptional?: boolean | undefined
}

/** A stored signal. It follows its job, and is deleted with the job's payload. */
export interface SignalRecord {
  /** Numbers the signals of a job from 1, in the order of their commits. */
  readonly position: number
  /** The name of its contract. */
  readonly name: string
  /** By the store's clock, in milliseconds since the epoch. */
  readonly sentAt: number
  /** As in {@link NewSignal}. */
  readonly value: string
}

/** What became of a signal. Only `sent` has stored it. A dead letter counts as ended, except with `keepIfFailed`. */
export type SignalOutcome = 'sent' | 'alreadySent' | 'alreadyEnded' | 'notFound'

/**
 * Signals and child jobs. The transaction that stores a signal, or ends a child, also stores a wake-up for the waiting job. That
 * takes effect once the job has no lease: it is due at once if one of its steps can end, and otherwise within a minute if it
 * waits for children, so that it copies their results before retention deletes them.
 *
 * If a job succeeds or is cancelled for good with signals that no step has received and that are not optional, that also stores a wake-up. The lease call that
 * applies it makes each of these signals a dead letter with the code `SIGNAL_NOT_RECEIVED`, and lists it in `parkedMessages`.
 */
export interface WorkflowStore<TTransaction = unknown> {
  /** Stores a signal for an unfinished job. Senders to one job take turns until they commit. */
  signal(signal: Promise<NewSignal>, transaction?: TTransaction): Promise<SignalOutcome | 'full'>
  /** The oldest signals of a row that no step has received, and that have one of `names` if that is given. */
  readSignals(
    id: string,
    filter: { readonly names?: readonly string[]; readonly limit: number },
  ): Promise<readonly SignalRecord[]>
  /** Whether an open transaction may be sending a signal to a row. */
  hasSender(id: string): Promise<boolean>
  /**
   * Whether a row other than these is due or running, and was stored at least `ageMs` ago. One with steps must also have been
   * due for that long. A store may examine only the front of each group.
   */
  hasBacklog(ageMs: number, exceptIds: readonly string[]): Promise<boolean>
  /**
   * Makes the ends of these rows wake a parent. Saving a new step does that for its children, but a move or redrive undoes it.
   * Returns false if one of them is not waiting or running. For a workflow, one that an operator has set aside counts as waiting.
   */
  watchChildren(id: string, children: readonly string[]): Promise<boolean>
  /** The total size of the results of these rows, and by the store's clock the time of the last end among them, or 0. */
  measureChildren(children: readonly string[]): Promise<{ readonly bytes: number; readonly endedAt: number }>
  /**
   * Cancels the unfinished children of one step, or else of all. That includes those that an operator has set aside. With `waits`, it
   * leaves the running ones stopping.
   */
  cancelChildren(id: string, step?: string, options?: { readonly waits?: boolean }): Promise<void>
  /** Removes `hasFailures` from these steps. */
  keepFailures(id: string, steps: readonly string[]): Promise<void>
  /** Stores a wake-up that makes a row due whatever its steps are. */
  wake(id: string): Promise<void>
  /**
   * Makes a row answer `alreadyEnded` to further signals with these names, until a rerun repeats `step`. It waits for no lock, and
   * returns false if a sender has not committed yet or the lease is lost. After true, `readSignals` finds all that were `sent`.
   */
  closeSignals(lease: Lease, step: string, names: readonly string[]): Promise<boolean>
  /** What cancellations, revisions and released keys need. */
  readonly lifetime: WorkflowLifetime
}
