/* What a gate learns about its connection, apart from the state of the transaction. */
import { isConnectionLost, isReadOnly } from '../errors/server-errors.ts'
import { sessionOf, type Session } from '../pool/sessions.ts'
import { integer, text, type Run } from '../sql/rows.ts'
import type { Reply } from './link.ts'
import { choosesReadOnly, levelIn, type Kind } from './statement-kind.ts'

/** The flag SERVER_STATUS_NO_BACKSLASH_ESCAPES of the protocol. */
const noBackslashEscapes = 512

/** The settings after whose seconds the server closes an idle connection. Only MariaDB has the last three. */
const idleSettings = [
  'wait_timeout',
  'idle_transaction_timeout',
  'idle_readonly_transaction_timeout',
  'idle_write_transaction_timeout',
]

/** The server starts to count before its answer has reached the client, so the client measures a shorter time. */
const toleranceMs = 500

/** The variables of a session, as they were when LiteBus first needed them. */
interface Settings {
  readonly isMariaDb: boolean
  readonly level: string
  /** The limits on idle time that are in force, the longest first. */
  readonly idleLimits: readonly { readonly name: string; readonly ms: number }[]
}

/** Unlike a variable in a query, SHOW does not fail on a server that lacks one of the names. */
async function readSettings(run: Run): Promise<Settings> {
  const names = ['version', 'transaction_isolation', 'tx_isolation', ...idleSettings]
  const { rows } = await run(
    `SHOW SESSION VARIABLES WHERE Variable_name IN (${names.map((name) => `'${name}'`).join()})`,
  )
  const values = new Map(rows.map((row) => [text(row.Variable_name), row.Value]))
  return {
    isMariaDb: /mariadb/iu.test(text(values.get('version'))),
    level: text(values.get('transaction_isolation') ?? values.get('tx_isolation')).replace('-', ' '),
    idleLimits: idleSettings
      .map((name) => ({ name, ms: 1000 * integer(values.get(name)) }))
      .filter(({ ms }) => ms > 0)
      .sort((a, b) => b.ms - a.ms),
  }
}

/** What SET TRANSACTION and START TRANSACTION can choose for a single transaction. */
interface Characteristics {
  readonly level?: string | undefined
  readonly isReadOnly?: boolean | undefined
}

export class SessionWatch {
  /** Whether a backslash in a literal escapes the next character. */
  hasEscapes = true
  /** Set once the server has been found read-only. The gate then closes the connection at the end of the transaction. */
  isReadOnly = false
  /** Why the connection has broken, and for how long it had been idle before. */
  loss: { readonly error: unknown; readonly idleMs: number } | undefined
  #session: Session | undefined
  #settings: Settings | undefined
  /** What the application has chosen for the open transaction, and for the next one. */
  #open: Characteristics = {}
  #next: Characteristics = {}
  #answeredAt = 0
  /** The time of the first request since that answer. */
  #askedAt: number | undefined

  /** The name of the setting because of which the server has closed the connection, if that is what has happened. */
  get expiredSetting(): string | undefined {
    const idleMs = this.loss?.idleMs ?? -Infinity
    return this.#settings?.idleLimits.find(({ ms }) => idleMs >= ms - toleranceMs)?.name
  }

  /** Identifies the session. The first call asks the server with `run`. */
  async session(run: Run): Promise<Session> {
    await this.#settingsOf(run)
    return (this.#session ??= await sessionOf(run))
  }

  /** The isolation level of the open transaction, such as `READ COMMITTED`. */
  async level(run: Run): Promise<string> {
    return this.#open.level ?? (await this.#settingsOf(run)).level
  }

  /** Whether a rollback to a savepoint leaves a lock on the gap of each row that it removes. */
  async keepsGapLocks(run: Run): Promise<boolean> {
    return !(await this.level(run)).startsWith('READ') && !(await this.#settingsOf(run)).isMariaDb
  }

  /** To be called for each statement of the application, also while the gate sleeps. */
  noteStatement(sql: string, kind: Kind): void {
    if (kind === 'commit' || kind === 'rollback') this.#open = this.#next = {}
    if (kind !== 'begin' && kind !== 'harmless') return
    const { level, isReadOnly } = this.#next
    this.#next = { level: levelIn(sql) ?? level, isReadOnly: choosesReadOnly(sql) || isReadOnly }
    if (kind === 'begin') [this.#open, this.#next] = [this.#next, {}]
  }

  noteRequest(): void {
    this.#askedAt ??= performance.now()
  }

  noteReply({ status, error }: Reply): void {
    if (isConnectionLost(error)) {
      this.loss ??= { error, idleMs: (this.#askedAt ?? performance.now()) - this.#answeredAt }
      return
    }
    this.#answeredAt = performance.now()
    this.#askedAt = undefined
    this.isReadOnly ||= isReadOnly(error) && this.#open.isReadOnly !== true
    if (status === undefined) return
    this.hasEscapes = (status & noBackslashEscapes) === 0
    // The server has answered, whatever the driver has said of an earlier error.
    this.loss = undefined
  }

  async #settingsOf(run: Run): Promise<Settings> {
    return (this.#settings ??= await readSettings(run))
  }
}
