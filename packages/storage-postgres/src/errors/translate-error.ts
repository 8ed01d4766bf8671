import {
  InboxStorageError,
  InvalidOperationError,
  isLiteBusError,
  StoreUnavailableError,
} from '@litebus/core'
import { notInstalledError } from '@litebus/core/adapter'
import { errorType } from '@litebus/core/internal'
import { LibraryTransactionOver, asAfterSwitchOver, SequenceBehindError } from './internal-errors.ts'
import { isFailedLogin, isPasswordFailure } from './login-errors.ts'

/** The SQLSTATE codes that mean that the schema is missing or outdated, with their descriptions. */
const notInstalled: Readonly<Record<string, string>> = {
  '3F000': 'the schema does not exist',
  '42P01': 'a table of the schema is missing',
  '42703': 'a column of the schema is missing',
  '42883': 'a function of the schema is missing',
}

/** What to do about a server that refuses further connections. */
export const fullServerRemedy =
  "lower max of each instance's pool, or raise max_connections (max_client_conn in PgBouncer)"

/** What to do about a pooler whose server connections are all in use. */
export const fullPoolerRemedy =
  'raise its pool size (default_pool_size in PgBouncer) above the open transactions of all instances, or lower max of their pools'

/** SQLSTATE codes and classes that mean that the database is unavailable, with their descriptions. */
const unavailable: readonly (readonly [prefix: string, meaning: string])[] = [
  ['08', 'the connection failed'],
  // If a statement writes to an unlogged table on a standby, the server reports this code (feature not
  // supported) instead of the read-only error 25006.
  ['0A000', 'the server does not support the statement; it may be a read-only standby'],
  ['28', 'the database refused the login'],
  ['3D000', 'the database does not exist'],
  ['25006', 'the database is read-only'],
  ['25P03', 'the transaction was idle too long'],
  ['25P04', 'the transaction exceeded the transaction_timeout of the server'],
  [
    '40P01',
    'there was a deadlock with another transaction; retry, and lock timers and keys in a fixed order',
  ],
  ['40', 'the transaction was rolled back because of a conflict'],
  [
    '42501',
    'the role lacks a privilege: check its grants, for example with `litebus doctor`; the first migration needs `grant create on database`',
  ],
  ['42804', 'the schema is of another version'],
  ['53300', `the server allows no more connections: ${fullServerRemedy}`],
  ['53', 'the database has run out of a resource'],
  // The server reports this code, for example, when it refuses writes in order to prevent a transaction id
  // wraparound. PostgreSQL uses the same code for an oversized value, which would be the caller's fault. That
  // case cannot occur here, because the store rejects such values before it sends them.
  ['54000', 'the database has reached an internal limit'],
  ['55006', 'an object is in use'],
  ['55P03', 'a lock was not available in time'],
  ['57P05', 'the session was idle for too long'],
  ['57', 'the statement was cancelled or the database is shutting down'],
  ['58', 'the database has a system fault'],
  ['72000', 'the snapshot was too old'],
  ['F0', 'the configuration of the database has a fault'],
  ['LB010', 'the partition is on another Citus node; retry in a new bus.transaction'],
  ['XX', 'the database has an internal fault'],
]

/**
 * Whether a server error makes its connection unusable: it was terminated, or the server is read-only, like the old
 * primary after a failover.
 */
export function endsConnection(state: string): boolean {
  return /^(?:08...|0A000|25006|25P0[34]|57P0[1-5]|LB010)$/.test(state)
}

/** The SQLSTATE of an error of the server, if it is one. */
export function sqlStateOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null) return undefined
  const { code, severity } = error as { readonly code?: unknown; readonly severity?: unknown }
  return typeof code === 'string' && /^[0-9A-Z]{5}$/.test(code) && severity !== undefined ? code : undefined
}

/**
 * Whether a connection was refused because the server, the database, the role or PgBouncer has reached its
 * connection limit.
 */
export function isServerFull(error: unknown): error is Error {
  const state = sqlStateOf(error)
  // PgBouncer uses the SQLSTATE 08P01 for all its errors, so the message has to be matched too. That is
  // reliable, because PgBouncer's messages are always in English.
  return (
    state === '53300' ||
    (state === '08P01' && (error as Error).message.startsWith('no more connections allowed'))
  )
}

/** Whether an error of {@link translateError} stands for a lock timeout. */
export function isLockTimeout(error: unknown): error is Error {
  return error instanceof StoreUnavailableError && sqlStateOf(error.cause) === '55P03'
}

/**
 * Translates driver and server errors into the store's documented errors. An error without a SQLSTATE counts as a
 * connection failure. `detail` is appended if the server is unavailable.
 */
export function translateError(error: unknown, doing: string, detail = ''): unknown {
  if (isPasswordFailure(error))
    return new StoreUnavailableError(`Could not ${doing}: ${loginFault(error)}`, { cause: error })
  if (isLiteBusError(error) || error instanceof LibraryTransactionOver) return error
  // `instanceof Error` is not used, because the errors of Node itself may come from another realm, as under
  // Jest.
  if (typeof error !== 'object' || error === null || !('message' in error)) return error
  if ('name' in error && (error.name === 'AbortError' || error.name === 'TimeoutError')) return error
  const state = sqlStateOf(error)
  if (state === undefined) {
    return new StoreUnavailableError(
      `Could not ${doing}: the connection to PostgreSQL failed${systemCode(error)}${remedyFor(error)}`,
      { cause: error },
    )
  }
  if (state === '25P02') {
    return new InvalidOperationError(`Could not ${doing}: an earlier error has aborted the transaction`, {
      cause: error,
    })
  }
  if (state === 'LB004') {
    const fault = `expected the sequence of messages to be ahead of its table, found it behind, ${asAfterSwitchOver}`
    return new SequenceBehindError(fault, { cause: error })
  }
  if (state === 'LB007') {
    return new InvalidOperationError(
      `expected to ${doing} in a transaction on ${partitionFault(error)}; roll back, and open the transaction on the tenant's database once the bus has started`,
      { cause: error },
    )
  }
  if (state === 'LB008') {
    const problem = `expected to ${doing} in ${partitionFault(error)}`
    return notInstalledError(problem, 'check the connection of the partition, and start the bus first', error)
  }
  if (state === 'LB011') {
    return new InvalidOperationError(
      `Could not ${doing}: the transaction is on another Citus node than the partition; roll back, and use bus.transaction(work, { tenantId })`,
      { cause: error },
    )
  }
  if (state in notInstalled)
    return notInstalledError(
      `Could not ${doing}: ${String(notInstalled[state])} (SQLSTATE ${state})`,
      'check the name of the schema, or call `schema.migrate()` of the storage before the service starts',
      error,
    )
  if (state === '23505') return takenBy(error) ?? error
  if (state === '08P01' && isFailedLogin(error))
    return new StoreUnavailableError(`Could not ${doing}: ${loginFault(error)}`, { cause: error })
  const known = unavailable.find(([prefix]) => (isServerFull(error) ? '53300' : state).startsWith(prefix))
  if (known !== undefined) {
    return new StoreUnavailableError(
      `Could not ${doing}: ${known[1]} (SQLSTATE ${state})${state === '28000' ? remedyFor(error) : detail}`,
      {
        cause: error,
      },
    )
  }
  if (state.startsWith('22') || state.startsWith('54')) {
    return new InboxStorageError(`Could not ${doing}: PostgreSQL refused a value (SQLSTATE ${state})`, {
      cause: error,
    })
  }
  return error
}

/** Says why a login has failed. It does not quote the error, whose text may contain a token. */
export function loginFault(error: Error): string {
  if (isPasswordFailure(error))
    return `the password function of the connection failed${systemCode(error) || ` (${errorType(error)})`}`
  const state = sqlStateOf(error)
  return state === undefined
    ? `the login failed${remedyFor(error)}`
    : `the database refused the login (SQLSTATE ${state})${remedyFor(error)}`
}

/**
 * Extracts the error text of the SQL function `partition_enter`. That text has to be searched for, because
 * Knex puts the SQL of the failed statement before the text, and Prisma has the text only in the error's
 * cause.
 */
function partitionFault({ message, cause }: { readonly message: unknown; readonly cause?: unknown }): string {
  const text =
    /the database of partition [\w-]+, found (?:that of partition [\w-]+|one that is not yet a partition)/u
  return (
    text.exec(`${String(message)} ${String(cause)}`)?.[0] ?? 'the database of its partition, found another'
  )
}

/**
 * Remedies for mistakes in the connection settings, matched against the error's code and message. The message
 * itself is never quoted, since it may contain secrets.
 */
const remedies: readonly (readonly [pattern: RegExp, remedy: string])[] = [
  [/client password must be a/, 'the server requires a password; add it to the URL, or set PGPASSWORD'],
  [
    /^28000 .*(?:no encryption|SSL off)/,
    'pg_hba.conf does not allow this connection without TLS; try sslmode=verify-full',
  ],
  [/does not support SSL/, 'the server does not offer TLS; enable it there, or remove sslmode'],
  [
    /SELF_SIGNED_CERT|^UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)/,
    'the certificate is not trusted; set sslrootcert to the file of its CA',
  ],
  // The next two errors occur only with a pool of the application, whose connection string reaches `pg`
  // without being checked.
  [
    /^(?:ENOTFOUND|EAI_AGAIN) .* base$/,
    'the connection string of the pool is not a URL; remove surrounding quotes and spaces, and use the form postgres://user:password@host/database',
  ],
  [
    /^ENOENT .*, open 'system'/,
    'pg does not support sslrootcert=system; remove it, and set sslmode=verify-full',
  ],
  [/^ENOENT .*, open /, 'the file of sslrootcert, sslcert or sslkey does not exist'],
  [
    /^ERR_INVALID_URL /,
    'the URL is malformed; name only one host, and percent-encode characters such as #, / and ? in the password',
  ],
]

function remedyFor({ code, message }: { readonly code?: unknown; readonly message: unknown }): string {
  const found = remedies.find(([pattern]) => pattern.test(`${String(code)} ${String(message)}`))
  return found === undefined ? '' : `: ${found[1]}`
}

/** The system error code and address, such as `ECONNREFUSED` with the address that refused. */
function systemCode(error: object): string {
  // A host name with several addresses yields one error per address.
  const { errors } = error as { readonly errors?: unknown }
  const first: unknown = Array.isArray(errors) ? errors[0] : undefined
  const { code, address, port, hostname } = (
    typeof first === 'object' && first !== null ? first : error
  ) as Partial<Record<'code' | 'address' | 'port' | 'hostname', unknown>>
  if (typeof code !== 'string' || !/^[A-Z][A-Z0-9_]{1,39}$/.test(code)) return ''
  const place = typeof address === 'string' ? address : hostname
  if (typeof place !== 'string') return ` (${code})`
  return ` (${code} ${place}${typeof port === 'number' ? `:${String(port)}` : ''})`
}

/**
 * Translates unique violations that are not the caller's fault: the sequence has returned a number that is
 * already in use, or a newly generated message id already exists.
 */
function takenBy(error: object): unknown {
  const { constraint } = error as { readonly constraint?: unknown }
  if (typeof constraint !== 'string') return undefined
  if (/(?:(?:inbox|outbox)_(?:message|queue)|redrive)_pkey(?:_\d+)?$/.test(constraint)) {
    const fault = `expected the next position in a table to be free, found it taken (${constraint}), ${asAfterSwitchOver}`
    return new SequenceBehindError(fault, { cause: error })
  }
  return /(?:inbox|outbox)_message_id(?:_\d+)?$/.test(constraint)
    ? new StoreUnavailableError('The generated message id is already taken; write the message again', {
        cause: error,
      })
    : undefined
}
