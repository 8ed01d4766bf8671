import { randomBytes } from 'node:crypto'
import { InvalidOperationError } from '@litebus/core'
import { LibraryTransactionOver } from '../errors/internal-errors.ts'
import { sqlStateOf, translateError } from '../errors/translate-error.ts'
import { isClientOfPg, statusOf } from '../pool/client-state.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { statement, type Run } from '../sql/statement.ts'
import { handleFault } from './foreign-handles.ts'
import { LentTransactionOver } from './lent-transaction.ts'
import { LibraryClient } from './library-client.ts'

const refusal =
  'expected a client with an open transaction (run BEGIN on it first), found one without: the message would be ' +
  'stored even if the other writes fail'

/**
 * The caller's transaction as of the start of a call. A caller that does not await the call may end the transaction
 * before the write; the client's next statement would then autocommit or run in an unrelated transaction.
 */
export interface HeldTransaction {
  /**
   * Runs a statement that writes nothing.
   *
   * @throws HeldTransactionEnded when a library no longer accepts statements in the transaction.
   */
  readonly run: Run
  /**
   * Runs a statement that writes, and returns its value.
   *
   * @throws HeldTransactionEnded when the transaction has ended; nothing was written then.
   * @throws HeldTransactionUnknown when the transaction id is not recorded yet and the client was, at any statement
   * of this call, busy or not in an open transaction; nothing was written.
   */
  write(textOf: GuardedText, values: readonly unknown[], how?: WriteHow): Promise<string>
  /** The transaction id, if the call has marked the transaction. */
  id(): Promise<string | undefined>
  /** Has to be called at the end of the call. */
  release(): void
}

/**
 * Builds a one-row statement that writes only if a condition holds. Its first column is text, or null if the condition
 * is false; `furtherColumns` follow it.
 */
export type GuardedText = (condition: string, furtherColumns: string) => string

/** Evaluates an expression that writes. */
export function evaluate(expression: string): GuardedText {
  return (condition, furtherColumns) =>
    condition === 'true'
      ? `select ${expression}${furtherColumns}`
      : `select case when ${condition} then ${expression} end${furtherColumns}`
}

/** Options of a write. */
export interface WriteHow {
  /**
   * Marks the transaction so that a later write can recognize it, whatever else the client is doing by then. Adds about
   * 10% to a write. @defaultValue false
   */
  readonly marks?: boolean
}

/** The held transaction has ended. Internal only. */
export class HeldTransactionEnded extends Error {
  /** The transaction id; undefined if a commit would not prove that this call's part was committed too. */
  readonly transactionId: string | undefined
  /** The commit or rollback is in progress, so the server may not know the outcome yet. */
  readonly isEnding: boolean

  /** Stores the transaction id, with which the outcome can be queried. */
  constructor(transactionId: string | undefined, { isEnding = false }: { readonly isEnding?: boolean } = {}) {
    super('the transaction has ended')
    this.transactionId = transactionId
    this.isEnding = isEnding
  }
}

/** It cannot be determined whether the client is still in the transaction. Internal only. */
export class HeldTransactionUnknown extends Error {}

/** How a transaction is held. */
interface HoldOptions {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /** The first statement is a write that is sent before anything is awaited. */
  readonly atOnce: boolean
}

/** How later statements recognize the transaction. */
interface Guard {
  readonly transactionId: string
  /** SQL that is true in the transaction, unless the savepoint of the call was rolled back. */
  readonly condition: string
  /** SQL for an extra column: not null if the transaction has ended and its outcome applies to the call. */
  readonly fate: string
}

/**
 * Session setting that holds the marks of calls. PostgreSQL reverts a mark when its savepoint or transaction rolls back
 * and keeps it after a commit, so a late call can tell whether its scope was committed. Each copy of this package uses
 * its own setting, because a pooler shares one session among many processes.
 */
const setting = `litebus.calls_${randomBytes(6).toString('hex')}`
const marks = `coalesce(current_setting('${setting}', true), '')`
/**
 * Characters of earlier marks to keep while other calls are open and may need theirs: a base, plus an amount per call.
 */
const keptMarks = { length: 8000, perCall: 20 }
const currentId = 'pg_current_xact_id()::text'
let calls = 0
let openCalls = 0

/**
 * Pins the caller's transaction. This is free if the client is idle in a transaction and the first statement is sent at
 * once: that statement precedes whatever the caller does next, and can return the id by which later ones recognize the
 * transaction. Otherwise a statement sent before any await marks the transaction, at the cost of a round trip.
 *
 * @throws InvalidOperationError when the handle is no client of `pg`, or has no open transaction.
 */
export function holdTransaction(
  client: PostgresTransaction,
  { doing, atOnce }: HoldOptions,
): HeldTransaction {
  const isOfPg = isClientOfPg(client)
  const fault = isOfPg ? undefined : handleFault(client)
  if (fault !== undefined) throw new InvalidOperationError(fault)
  const status = statusOf(client)
  if (status === 'I') throw new InvalidOperationError(refusal)
  const send: Run = async (text, values) => {
    try {
      return (await statement(client, text, values)).rows
    } catch (error) {
      throw translateError(error, doing)
    }
  }
  let hasMark = false
  const nextMark = (): Mark => {
    hasMark = true
    return newMark()
  }
  // Libraries reject late statements, or run them outside the transaction that they report as open.
  const library = !isOfPg && client instanceof LibraryClient ? client : undefined
  const isWhole = library?.isCommittedWhole() ?? true
  const watch = library?.watchSavepoints()
  const isRolledBack = (): boolean => watch?.isRolledBack() === true
  const endedIfRefused = (error: unknown, { transactionId }: Guard): unknown =>
    error instanceof LibraryTransactionOver
      ? new HeldTransactionEnded(isWhole && !isRolledBack() ? transactionId : undefined, { isEnding: true })
      : error
  let guard = !atOnce || status !== 'T' ? markTransaction(client, nextMark(), doing) : undefined
  // Avoids an unhandled rejection if the call fails before it awaits the guard.
  guard?.catch(() => undefined)
  // True while nothing else was sent since the call began, as shown by the client being idle right after each response.
  let isAlone = true
  const look = (): void => {
    isAlone &&= statusOf(client) === 'T'
  }
  return {
    async run(text, values) {
      if (guard === undefined) {
        look()
        return send(text, values)
      }
      const known = await guard
      return send(text, values).catch((error: unknown) => {
        throw endedIfRefused(error, known)
      })
    },
    async write(textOf, values, { marks: isMarking = false } = {}) {
      if (guard === undefined) {
        look()
        if (!isAlone) throw new HeldTransactionUnknown()
        if (!isMarking) return (await send(textOf('true', ''), values))[0]?.[0] ?? ''
        const mark = nextMark()
        const first = send(textOf('true', `, ${mark.columns}`), values)
        guard = first.then(([row]) => guardOf(mark, row?.slice(1)))
        guard.catch(() => undefined)
        return (await first)[0]?.[0] ?? ''
      }
      const known = await guard
      // The rollback may have overtaken the mark, which then is outside of the savepoint.
      if (isRolledBack()) throw new HeldTransactionEnded(undefined)
      const { condition, fate, transactionId } = known
      const [row] = await send(textOf(condition, `, ${fate}`), values).catch((error: unknown) => {
        if (error instanceof LentTransactionOver)
          // If the session can no longer be queried, the transaction's outcome decides, as it does behind a pooler.
          return error.readAfterwards(`select null, ${fate}`).then((row) => [row ?? [null, 'shared']])
        throw endedIfRefused(error, known)
      })
      if (row?.[0] == null) {
        if (row?.[1] != null) await refuseEscaped(client)
        throw new HeldTransactionEnded(
          row?.[1] != null && isWhole && !isRolledBack() ? transactionId : undefined,
        )
      }
      return row[0]
    },
    id: async () => (await guard)?.transactionId,
    release() {
      watch?.stop()
      if (hasMark) openCalls -= 1
      hasMark = false
    },
  }
}

/** A statement ran in another transaction. If the handle still works, its own has not ended, and may yet roll back. */
async function refuseEscaped(client: PostgresTransaction): Promise<void> {
  if (!(client instanceof LibraryClient) || client.escapeCause === undefined) return
  const isOpen = await statement(client, "select ''").then(
    () => true,
    (error: unknown) => !(error instanceof LibraryTransactionOver),
  )
  if (!isOpen) return
  throw new InvalidOperationError(
    `expected statements to run in the given transaction, found each in a transaction of its own: ${client.escapeCause}. Nothing was written`,
  )
}

/** A marker that a call sets in its transaction. */
interface Mark {
  readonly text: string
  /** SQL columns that set the marker; the first two are the transaction id and the backend pid. */
  readonly columns: string
}

/** A mark that no other call has. */
function newMark(): Mark {
  const text = `;${(calls += 1).toString(36)};`
  const kept = String(keptMarks.length + keptMarks.perCall * openCalls)
  const all = openCalls === 0 ? `'${text}'` : `right(${marks}, ${kept}) || '${text}'`
  openCalls += 1
  return {
    text,
    columns: `${currentId}, pg_backend_pid()::text, length(set_config('${setting}', ${all}, false))`,
  }
}

function guardOf({ text }: Mark, [id, session]: readonly unknown[] = []): Guard {
  if (!isNumber(id) || !isNumber(session)) {
    throw new InvalidOperationError(
      'expected a client of pg as transaction, found one that returns rows in another format; nothing was written',
    )
  }
  const isSame = `coalesce(pg_current_xact_id_if_assigned()::text = '${id}', false)`
  const isThere = `position('${text}' in ${marks}) > 0`
  return {
    transactionId: id,
    condition: `(${isSame} and ${isThere})`,
    // A pooler may have given the client another session, which knows of no mark.
    fate: `case when not ${isSame} and (${isThere} or pg_backend_pid() <> ${session}) then 'shared' end as fate`,
  }
}

function isNumber(value: unknown): value is string {
  return typeof value === 'string' && /^\d+$/.test(value)
}

/** Marks the transaction, by a statement that is sent before this returns. */
async function markTransaction(client: PostgresTransaction, mark: Mark, doing: string): Promise<Guard> {
  // A savepoint is refused outside of a transaction. Libraries know themselves whether theirs is open.
  const test = client instanceof LibraryClient ? [] : ['savepoint litebus', 'release savepoint litebus']
  const texts = [...test, `select ${mark.columns}`]
  try {
    // `pg` clients accept several statements in one query; other clients with the same `query` method may not.
    const sent = (isClientOfPg(client) ? [texts.join('; ')] : texts).map((text) => statement(client, text))
    return guardOf(mark, (await Promise.all(sent)).at(-1)?.rows[0])
  } catch (error) {
    if (sqlStateOf(error) === '25P01' || error instanceof LibraryTransactionOver)
      throw new InvalidOperationError(refusal, { cause: error })
    throw translateError(error, doing)
  }
}
