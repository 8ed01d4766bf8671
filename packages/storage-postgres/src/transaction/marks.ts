/* The SQL with which a call marks the caller's transaction, and recognizes it later. `callers-transaction.ts` explains why. */
import { randomBytes } from 'node:crypto'
import { InvalidOperationError } from '@litebus/core'

/**
 * The session setting that holds the marks of calls. PostgreSQL reverts a mark when its savepoint or transaction rolls back,
 * and keeps it after a commit. Each copy of this package uses its own setting, because a pooler shares one session among
 * many processes.
 */
const setting = `litebus.calls_${randomBytes(6).toString('hex')}`
const marks = `coalesce(current_setting('${setting}', true), '')`
/** How many characters of earlier marks are kept while other calls may need theirs: a base, plus an amount per open call. */
const keptMarks = { length: 8000, perCall: 20 }
let calls = 0
let openCalls = 0

/**
 * A column that is `true` only if the statement runs in a transaction that began before it. It has to precede the columns
 * of a mark, which assign a transaction id.
 *
 * An id that exists already is proof. Without one, a transaction that is older than the statement is proof, but only in the
 * simple protocol: the extended protocol sets `statement_timestamp()` anew for each of its messages, so the two times differ
 * even for a statement that runs alone. That protocol is recognized by its unnamed portal.
 */
export const isInTransactionColumn = `case when pg_current_xact_id_if_assigned() is not null then 'true'
  when now() = statement_timestamp() then 'false' else (not exists (select from pg_catalog.pg_cursor() where name = ''))::text end as inside`

/** How the later statements of a call recognize the transaction that it has marked. */
export interface Guard {
  /** The id of the transaction in which the mark was set. */
  readonly transactionId: string
  /** SQL that is true in that transaction, unless the savepoint of the mark was rolled back. */
  readonly condition: string
  /** A column that is not null if that transaction has ended, and the session does not show that the mark was rolled back. */
  readonly endedColumn: string
}

/** A value that one call adds to the session setting. */
export interface Mark {
  /** The columns that set the mark. */
  readonly columns: string
  /** Builds the guard from the values of those columns. */
  guardOf(values: readonly unknown[] | undefined): Guard
  /** Has to be called once, when the call has ended. */
  release(): void
}

/** Creates a mark that no other call has. */
export function createMark(): Mark {
  const text = `;${(calls += 1).toString(36)};`
  const kept = String(keptMarks.length + keptMarks.perCall * openCalls)
  const all = openCalls === 0 ? `'${text}'` : `right(${marks}, ${kept}) || '${text}'`
  openCalls += 1
  return {
    columns: `pg_current_xact_id()::text, pg_backend_pid()::text, length(set_config('${setting}', ${all}, false))`,
    guardOf([id, session] = []) {
      if (!isNumber(id) || !isNumber(session)) {
        throw new InvalidOperationError(
          'expected a client of pg as transaction, found one that returns rows in another format; nothing was written',
        )
      }
      const isSame = `coalesce(pg_current_xact_id_if_assigned()::text = '${id}', false)`
      const isMarked = `position('${text}' in ${marks}) > 0`
      return {
        transactionId: id,
        condition: `(${isSame} and ${isMarked})`,
        // A pooler may have given the client another session, which knows of no mark.
        endedColumn: `case when not ${isSame} and (${isMarked} or pg_backend_pid() <> ${session}) then 'ended' end as ended`,
      }
    },
    release() {
      openCalls -= 1
    },
  }
}

/** Inserts a column before the last of `columns`, or before `endedColumn`, of a statement that has them. For any other, it returns undefined. */
export function withColumn(text: string, column: string): string | undefined {
  const anchor = [
    `length(set_config('${setting}'`,
    'case when not coalesce(pg_current_xact_id_if_assigned()',
  ].find((start) => text.includes(start))
  return anchor && text.replace(anchor, () => `${column}, ${anchor}`)
}

function isNumber(value: unknown): value is string {
  return typeof value === 'string' && /^\d+$/.test(value)
}
