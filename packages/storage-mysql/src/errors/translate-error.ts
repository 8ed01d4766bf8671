import { isLiteBusError, StoreUnavailableError } from '@litebus/core'
import { notInstalledError } from '@litebus/core/adapter'
import { errnoOf } from './server-errors.ts'

const locked =
  'another session holds a lock on its rows or tables: look for an open transaction, LOCK TABLES or a waiting ALTER TABLE in SHOW PROCESSLIST'
const full =
  'the server allows no further connection: raise max_connections or the limit of the user, or run fewer instances'
const quota =
  'the user has used up an hourly quota, which even an idle instance does on a small plan: raise idlePollMs, raise the quota with ALTER USER, or choose a plan without one'
const readOnly = 'the server is read-only, as a replica is: connect to the source'
const denied =
  'the user lacks a right: grant SELECT, INSERT, UPDATE and DELETE on the tables of LiteBus, and CREATE to migrate them'

/** What has happened and what to do, by the server's error number or by the code of the driver. */
const findings: Readonly<Record<number | string, string>> = {
  1020: 'a row has changed since the snapshot of the transaction, which the server has rolled back: run the transaction again',
  1040: full,
  1044: denied,
  1045: 'the server refuses the login: check the user and the password',
  1049: 'the database does not exist: create it, or correct its name',
  1142: denied,
  1203: full,
  1205: locked,
  1213: 'there was a deadlock with another transaction, after which the server has rolled back the transaction: run the transaction again',
  1226: full,
  1290: readOnly,
  1665: 'the binary log is in statement format: set binlog_format to ROW',
  1792: readOnly,
  1836: readOnly,
  3159: 'the server requires TLS: add ssl-mode=VERIFY_IDENTITY to the connection string',
  3572: locked,
  HANDSHAKE_NO_SSL_SUPPORT: 'the server does not offer TLS: enable it there, or set ssl-mode=DISABLED',
  HANDSHAKE_SSL_ERROR:
    'the TLS handshake failed: name the certificate authority of the server with ssl-ca, and connect to the host name in its certificate',
  PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED:
    'the login needs TLS or the public key of the server: add ssl-mode=REQUIRED or a stricter mode to the connection string',
}

/** Turns the error of a driver into that of the store. `doing` completes the words "Could not". */
export function translateError(doing: string, error: unknown): Error {
  if (isLiteBusError(error)) return error
  const { code, message } = Object(error) as { readonly code?: unknown; readonly message?: unknown }
  const errno = errnoOf(error)
  // A failed connection to a name with several addresses has a code, but an empty message.
  const said = typeof message === 'string' && message !== '' ? message : String(code)
  if (errno === 1146)
    return notInstalledError(
      `Could not ${doing}: a table is missing (MySQL error 1146: ${said})`,
      'start the bus with migrate: true, or call storage.schema.migrate()',
      error,
    )
  // Error 1226 names the limit of the user. Only one of its four limits concerns open connections.
  const found =
    (errno === 1226 && !said.includes('max_user_connections') ? quota : findings[errno ?? String(code)]) ??
    (errno === undefined ? 'the connection to MySQL failed' : 'the server refused a statement')
  const detail = errno === undefined ? said : `MySQL error ${String(errno)}: ${said}`
  return new StoreUnavailableError(`Could not ${doing}: ${found} (${detail})`, { cause: error })
}
