/* What the error numbers of MySQL and MariaDB mean. The numbers are those of the "MySQL Error Message Reference". */
import type { DatabaseCondition, DatabaseError } from '@litebus/core/adapter'

/** The errors that the storage acts on. */
export const errors = {
  unknownThread: 1094,
  tableAccessDenied: 1142,
  noSuchTable: 1146,
  unknownVariable: 1193,
  lockWaitTimeout: 1205,
  deadlock: 1213,
  preventedByOption: 1290,
} as const

/** The server is a replica, as a former source is after a failover. */
const readOnly: readonly number[] = [errors.preventedByOption, 1792, 1836]

/** The server or the account has as many connections as it may have. */
const full: readonly number[] = [1040, 1203, 1226]

const conditions: Readonly<Record<DatabaseCondition, readonly number[]>> = {
  deadlock: [errors.deadlock],
  // A row has changed since the snapshot (MariaDB), or Group Replication has refused a commit.
  conflict: [1020, 3101],
  // MySQL answers a refused NOWAIT with 3572, and MariaDB with 1205.
  lockTimeout: [errors.lockWaitTimeout, 3572],
  outage: [1021, 1053, 1114, 1317, 1927, 4031, ...full, ...readOnly],
  denied: [1044, errors.tableAccessDenied, 1143, 1227],
  idleTransaction: [],
}

/** An error of a driver, or the places in which ORMs keep it. */
interface Wrapped {
  readonly errno?: unknown
  readonly message?: unknown
  readonly fatal?: unknown
  readonly sqlState?: unknown
  readonly originalCode?: unknown
  readonly cause?: Wrapped | null
  readonly original?: Wrapped | null
  readonly meta?: { readonly driverAdapterError?: Wrapped | null } | null
}

/**
 * An error, and those within it. TypeORM and MikroORM copy the fields of the driver's error. Drizzle, Sequelize and
 * Prisma keep that error within their own.
 */
function* chainOf(error: unknown): Generator<Wrapped> {
  let link = error as Wrapped | null | undefined
  for (let depth = 0; depth < 5 && typeof link === 'object' && link !== null; depth += 1) {
    yield link
    link = link.original ?? link.meta?.driverAdapterError ?? link.cause
  }
}

/** The number of the server's error, also inside an error of the storage or of an ORM. */
export function errnoOf(error: unknown): number | undefined {
  for (const { errno, sqlState, originalCode } of chainOf(error)) {
    // The errors of Node's sockets have a negative `errno`, and no SQLSTATE.
    if (typeof errno === 'number' && typeof sqlState === 'string') return errno
    if (typeof originalCode === 'string' && /^\d{4}$/u.test(originalCode)) return Number(originalCode)
  }
  return undefined
}

/** Whether the driver has found its connection broken. */
export function isConnectionLost(error: unknown): boolean {
  return [...chainOf(error)].some(({ fatal }) => fatal === true)
}

/** Implements `MessageStore.explainError`. */
export function explainError(error: unknown): DatabaseError | undefined {
  const errno = errnoOf(error) ?? 0
  const found = Object.entries(conditions).find(([, numbers]) => numbers.includes(errno))
  return found && { condition: found[0] as DatabaseCondition, code: `MYSQL_${String(errno)}` }
}

/** Whether a statement has met the lock of another transaction, so that a later attempt can succeed. */
export function isBusy(error: unknown): boolean {
  const { condition } = explainError(error) ?? {}
  return condition === 'lockTimeout' || condition === 'deadlock' || condition === 'conflict'
}

/** Whether a login has failed because the server allows no further connection. */
export function isFull(error: unknown): boolean {
  return full.includes(errnoOf(error) ?? 0)
}

/** Whether the connection is to a server that refuses writes. */
export function isReadOnly(error: unknown): boolean {
  const errno = errnoOf(error) ?? 0
  if (errno !== errors.preventedByOption) return readOnly.includes(errno)
  // This number also stands for other options, such as --secure-file-priv. The innermost error has the server's own text.
  const option = /--[\w-]+/u.exec(String([...chainOf(error)].at(-1)?.message))?.[0]
  return option === undefined || /read[-_]only/u.test(option)
}

/**
 * A copy of a driver's error for a statement of the storage. Drivers attach the statement, which contains the bodies of
 * messages, so the copy has only the codes and the server's own text.
 */
export function withoutStatement(error: unknown): Error {
  const { errno, code, sqlState, sqlMessage, message, fatal } = Object(error) as Record<string, unknown>
  const said = typeof sqlMessage === 'string' && sqlMessage !== '' ? sqlMessage : String(message)
  return Object.assign(new Error(said.replace(/X'[0-9a-f]*|\nsql: .*/gsu, '…')), {
    errno,
    code,
    sqlState,
    fatal,
  })
}

/** A handler for `catch` that returns `fallback` for an error of the server with one of these numbers. */
export function ifServerSays<T>(numbers: readonly number[], fallback: T): (error: unknown) => T {
  return (error) => {
    if (!numbers.includes(errnoOf(error) ?? 0)) throw error
    return fallback
  }
}

/** A handler for `catch` that returns `fallback` if the call has met a lock. */
export function ifBusy<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (!isBusy(error)) throw error
    return fallback
  }
}
