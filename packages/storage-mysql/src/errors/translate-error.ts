import { isLiteBusError, StoreUnavailableError } from '@litebus/core'
import { errnoOf } from './server-errors.ts'

const locked =
  'that another session holds a lock on its rows or tables: look for an open transaction, LOCK TABLES or a waiting ALTER TABLE in SHOW PROCESSLIST'
const full =
  'that the server allows no further connection: raise max_connections or the limit of the user, or run fewer instances'
const quota =
  'that the user has used up an hourly quota, which even an idle instance does on a small plan: raise idlePollMs, raise the quota with ALTER USER, or choose a plan without one'
const readOnly = 'a server that is read-only, such as a replica: connect to the source'
const denied =
  'that the user lacks a right: grant SELECT, INSERT, UPDATE and DELETE on the tables of LiteBus, and CREATE to migrate them'

/** What was found and what to do, by the server's error number or by the code of the driver. */
const findings: Readonly<Record<number | string, string>> = {
  1020: 'that a row has changed since the snapshot of the transaction, which the server has rolled back: run the transaction again',
  1040: full,
  1044: denied,
  1045: 'that the server refuses the login: check the user and the password',
  1049: 'that the database does not exist: create it, or correct its name',
  1142: denied,
  1146: 'that a table is missing: start the bus with migrate: true, or call storage.schema.migrate()',
  1203: full,
  1205: locked,
  1213: 'a deadlock with another transaction, after which the server has rolled back the transaction: run the transaction again',
  1226: full,
  1290: readOnly,
  1665: 'a binary log in statement format: set binlog_format to ROW',
  1792: readOnly,
  1836: readOnly,
  3159: 'that the server requires TLS: add ssl-mode=VERIFY_IDENTITY to the connection string',
  3572: locked,
  HANDSHAKE_NO_SSL_SUPPORT: 'a server without TLS: enable it there, or set ssl-mode=DISABLED',
  HANDSHAKE_SSL_ERROR:
    'that the TLS handshake failed: name the certificate authority of the server with ssl-ca, and connect to the host name in its certificate',
  PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED:
    'a login that needs TLS or the public key of the server: add ssl-mode=REQUIRED or a stricter mode to the connection string',
}

/** Turns the error of a driver into that of the store. `doing` completes the words "expected to". */
export function translateError(doing: string, error: unknown): Error {
  if (isLiteBusError(error)) return error
  const { code, message } = Object(error) as { readonly code?: unknown; readonly message?: unknown }
  const errno = errnoOf(error)
  // A failed connection to a name with several addresses has a code, but an empty message.
  const said = typeof message === 'string' && message !== '' ? message : String(code)
  // Error 1226 names the limit of the user. Only one of its four limits concerns open connections.
  const found =
    (errno === 1226 && !said.includes('max_user_connections') ? quota : findings[errno ?? String(code)]) ??
    (errno === undefined ? 'that the connection to MySQL failed' : 'that the server refused a statement')
  const detail = errno === undefined ? said : `MySQL error ${String(errno)}: ${said}`
  return new StoreUnavailableError(`expected to ${doing}, found ${found} (${detail})`, { cause: error })
}
