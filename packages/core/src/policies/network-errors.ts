import { failureCode, type Failure } from './failure.ts'

const dependencyCodes: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENETDOWN',
  'UND_ERR_SOCKET',
  // The peer of an HTTP/2 session has reset a stream, or is closing the session.
  'ERR_HTTP2_STREAM_ERROR',
  'ERR_HTTP2_SESSION_ERROR',
  'ERR_HTTP2_GOAWAY_SESSION',
  // Codes of postgres.js and mysql2 for a connection that closed during a query.
  'CONNECTION_CLOSED',
  'CONNECTION_DESTROYED',
  'CONNECTION_ENDED',
  'PROTOCOL_CONNECTION_LOST',
])
const timeoutCodes: ReadonlySet<string> = new Set([
  'ETIMEDOUT',
  'ESOCKETTIMEDOUT',
  'CONNECT_TIMEOUT',
  'UND_ERR_CONNECT_TIMEOUT',
  'UND_ERR_HEADERS_TIMEOUT',
  'UND_ERR_BODY_TIMEOUT',
])

/** Network errors have a code, or (as `fetch` and Sequelize do) wrap an error that has one. */
export function classifyByCode(error: object): Failure | undefined {
  const codes = [
    codeOf(error),
    codeOf((error as Error).cause),
    codeOf((error as { original?: unknown }).original),
  ]
  for (const code of codes) {
    if (dependencyCodes.has(code)) return { category: 'DEPENDENCY', code }
    if (timeoutCodes.has(code)) return { category: 'TIMEOUT', code }
  }
  return undefined
}

/** The `code` of an error, or the empty text. */
export function codeOf(value: unknown): string {
  const code =
    typeof value === 'object' && value !== null ? (value as { readonly code?: unknown }).code : undefined
  return typeof code === 'string' ? code : ''
}

/** Codes like `SMTP_550` come from source code, and say more than the class. */
export function ownCode(error: object): string | undefined {
  const code = codeOf(error)
  return /^[A-Z][A-Z0-9_]{1,39}$/u.test(code) ? code : undefined
}

/** The name of the class comes from source code; the `name` property could come from anywhere. */
export function className(error: object): string {
  // Read from the prototype: a thrown parsed payload may have its own `constructor` field.
  const { constructor } = (Object.getPrototypeOf(error) ?? {}) as {
    readonly constructor?: { readonly name?: unknown }
  }
  return typeof constructor?.name === 'string' && constructor.name !== ''
    ? failureCode(constructor.name)
    : 'ERROR'
}
