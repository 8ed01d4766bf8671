/* Recognizes the errors of logins that failed for their credentials. */
import { processWide } from '@litebus/core/adapter'

const passwordFailures = processWide('passwordFailures', () => new WeakSet<object>())

/** Records that the application's password function has thrown this error, which can be of any kind. */
export function markPasswordFailure(error: unknown): void {
  if (typeof error === 'object' && error !== null) passwordFailures.add(error)
}

/** Whether {@link markPasswordFailure} was called for an error. */
export function isPasswordFailure(error: unknown): error is Error {
  return passwordFailures.has(error as object)
}

/** Whether the client had no password to send, or the server has refused the login. */
export function isFailedLogin(error: unknown): error is Error {
  const { code, message } = Object(error) as { readonly code?: unknown; readonly message?: unknown }
  // The message is matched too, because PgBouncer uses one SQLSTATE for all its errors, and the errors that
  // `pg` raises during a login have no code.
  return (
    isPasswordFailure(error) ||
    /^(?:28[0-9A-Z]{3} |08P01 .*authentication failed|undefined SASL: )/u.test(
      `${String(code)} ${String(message)}`,
    )
  )
}
