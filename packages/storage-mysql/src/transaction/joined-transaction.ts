import type { Run } from '../sql/rows.ts'
import { Tokens } from './own-rows.ts'
import type { SessionWatch } from './session-watch.ts'

/** How a transaction has ended. It is `unknown` if the answer to its commit was lost, or after an implicit commit. */
export type Outcome = 'committed' | 'rolledBack' | 'unknown'

/** What a joined transaction needs of its gate. */
export interface JoinedGate {
  readonly watch: SessionWatch
  /** Runs a statement of the storage after the application's earlier statements and calls. */
  queue(sql: string): Promise<void>
  /** Gives the transaction up, unless it is committing. Returns true if it has; the caller then has to end the session. */
  interrupt(joined: JoinedTransaction, reason: Error): boolean
  /** Rolls the transaction back if it is still open, and lets statements pass again. */
  close(joined: JoinedTransaction): void
}

/** One transaction in which LiteBus takes part, from its first call until its end. */
export class JoinedTransaction {
  readonly gate: JoinedGate
  readonly #ended = Promise.withResolvers<Outcome>()
  readonly outcome: Promise<Outcome> = this.#ended.promise
  /** Mark the messages and the requests for unique jobs that it has written. */
  readonly tokens: Tokens = new Tokens()
  /** The names of the timers and cells that it has locked. */
  readonly locked: Set<string> = new Set()
  /** The value of `outcome`, as soon as the gate knows it. */
  endedAs: Outcome | undefined
  /** Why the transaction has ended without a commit. */
  failure: Error | undefined
  /** The connection has broken before the server confirmed the end, so the server may still hold the locks. */
  isCutOff = false
  /** The number of rollbacks to a savepoint so far. Each may have undone a write. */
  partialRollbacks = 0
  /** The names of the savepoints that were set since the last write of a call. Undefined before the first write. */
  savepointsSinceWrite: Set<string> | undefined
  /** Called if a rollback to a savepoint has undone the write of a call, and has left gap locks. */
  onGapLocks: (() => void) | undefined
  /** What to call if its writes are rolled back, in the order of those writes. */
  readonly undos: (() => void)[] = []
  /** The number of `undos` at the time of each savepoint. A savepoint from before the first call is missing. */
  readonly undosAtSavepoint: Map<string, number> = new Map()
  /** A procedure has run, which may have committed and begun another transaction. */
  mayHaveCommitted = false
  /**
   * Set if LiteBus has opened the transaction, for a handler or for `bus.transaction`. It can then commit only together
   * with its `completion`, and no statement runs after it has failed.
   */
  isLent = false
  /** Set once the work of a lent transaction has returned or thrown. From then on, a rollback is the library's own. */
  isWorkOver = false
  /** Runs directly before the commit of a lent transaction. If it throws, the transaction is rolled back. */
  completion: ((run: Run) => Promise<void>) | undefined
  /**
   * Optional work on rows that its appends have inserted. The gate runs it directly before a COMMIT, and ignores its errors
   * while the transaction stays open. The gate empties the list when those rows may have been changed or undone: at any
   * other call of LiteBus, at a rollback to a savepoint, and at a procedure.
   */
  readonly beforeCommit: ((run: Run) => Promise<void>)[] = []
  /** While nested transactions run, it delays each statement until its level has the turn, or refuses it. */
  admit: ((submit: () => Promise<void>) => Promise<void>) | undefined

  constructor(gate: JoinedGate) {
    this.gate = gate
  }

  /** Called by the gate. */
  end(outcome: Outcome, failure: Error | undefined): void {
    this.endedAs = outcome === 'rolledBack' && this.mayHaveCommitted ? 'unknown' : outcome
    this.failure = failure
    this.#ended.resolve(this.endedAs)
  }
}
