import type { LeasedEnvelope, LeaseRequest } from '@litebus/core/adapter'
import { bodyBytes } from '@litebus/core/internal'

/** The request with its limits reduced by the messages already leased; undefined if a limit is reached. */
export function remainingRequest(
  request: LeaseRequest,
  taken: readonly LeasedEnvelope[],
): LeaseRequest | undefined {
  const limit = request.limit - taken.length
  if (limit <= 0) return undefined
  if (request.maxBytes === undefined) return { ...request, limit }
  const maxBytes = taken.reduce((left, { message }) => left - bodyBytes(message), request.maxBytes)
  return maxBytes > 0 ? { ...request, limit, maxBytes } : undefined
}
