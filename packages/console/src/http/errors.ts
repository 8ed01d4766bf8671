import { isLiteBusError } from '@litebus/core'

/** A refused request, with a message for its user. */
export class HttpError extends Error {
  readonly status: number
  /** Further headers of the response. */
  readonly headers: Record<string, string>

  constructor(status: number, message: string, headers: Record<string, string> = {}) {
    super(message)
    this.status = status
    this.headers = headers
  }
}

/** The HTTP status of an error. Whatever is not the request's fault counts as an unavailable storage. */
export function statusOf(error: unknown): number {
  if (error instanceof HttpError) return error.status
  if (isLiteBusError(error, 'INVALID_OPERATION')) return 409
  return isLiteBusError(error, 'ARGUMENT_INVALID') || isLiteBusError(error, 'PAYLOAD_INVALID') ? 400 : 503
}

/** The message of an error, without its stack and cause. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message || error.name : String(error)
}
