/* What a gate needs of a driver. `mysql2-gate.ts` and `mariadb-gate.ts` provide it. */
import type { Run } from '../sql/rows.ts'
import type { Kind } from './statement-kind.ts'

/** What the gate learns from the answer to a statement. */
export interface Reply {
  readonly status?: number | undefined
  readonly error?: unknown
}

/** A command of the application, in the form that both drivers share. */
export interface Statement {
  readonly sql: string
  /** For commands without SQL. @defaultValue the kind of `sql` */
  readonly kind?: Kind | undefined
  /** Set if `sql` may hold several statements. */
  readonly isScript?: boolean
  /** Sends it, and calls `done` before the application gets the answer. */
  send(done: (reply: Reply) => void): void
  /** Hands it to the driver, as a sleeping gate does. */
  forward(): void
  refuse(error: Error): void
  /** Answers with success, and sends nothing. */
  acknowledge(): void
}

/** One physical connection. */
export interface Link {
  /** Runs a statement of LiteBus, ahead of the gate's queue and regardless of the application's driver options. */
  readonly run: Run
  /** Closes a connection that may be running a statement. It never rejects, and resolves once the driver knows of the loss. */
  destroy(): Promise<void>
  /** Closes a connection that has no transaction, in such a way that its pool does not lend it again. */
  retire(): void
}
