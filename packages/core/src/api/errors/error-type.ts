import type { LogFields } from '../../ports/runtime/logger.ts'
import { isLiteBusError } from './litebus-error.ts'

/**
 * The code or class of any thrown value, for logs. Both come from source code, unlike the error text, which may contain
 * a secret. Never throws.
 */
export function errorType(error: unknown): string {
  try {
    if (!(error instanceof Error)) return typeof error
    const { code, name } = error as { readonly code?: unknown } & Error
    // Read from the prototype: an error may have its own `constructor` field.
    const { constructor } = Object.getPrototypeOf(error) as object
    if (typeof code === 'string' && /^[A-Z0-9_]{1,40}$/.test(code)) return code
    // DOMException names are fixed by the platform, and more specific than their shared class.
    return constructor.name === 'DOMException' ? name : constructor.name
  } catch {
    return 'unknown'
  }
}

/** Codes of errors whose text is safe to log: it names services, options and remedies, never message content. */
const explained: ReadonlySet<string> = new Set([
  'STORE_UNAVAILABLE',
  'TRANSPORT_UNAVAILABLE',
  'TRANSPORT_CLOSED',
  'TOPOLOGY_MISMATCH',
  'OPTIONS_INVALID',
])

const maxReasonLength = 500

/** The text of an error, if its code marks that as safe to log. Never throws. */
export function loggableText(error: unknown): string | undefined {
  try {
    return isLiteBusError(error) && explained.has(error.code)
      ? error.message.slice(0, maxReasonLength)
      : undefined
  } catch {
    return undefined
  }
}

/** The log fields of an error: its type, and its text if the code marks that as safe to log. Never throws. */
export function errorFields(error: unknown): LogFields {
  const reason = loggableText(error)
  return { error: errorType(error), ...(reason !== undefined && { reason }) }
}
