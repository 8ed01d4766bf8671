import { type LiteBusErrorCode, isLiteBusError } from '@litebus/core'
import { unwrapException } from '@litebus/core/internal'
import { isNewerVersion } from '@litebus/processing/internal'

/** Errors that a redelivery cannot fix: the delivery is discarded. */
const terminalCodes: readonly LiteBusErrorCode[] = [
  'CONTRACT_NOT_REGISTERED',
  'INBOX_DISPATCH_FAILED',
  'INBOX_INGRESS_REFUSED',
  'INBOX_STORAGE_REFUSED',
  'IDEMPOTENCY_CONFLICT',
  'INVALID_OPERATION',
  'ARGUMENT_INVALID',
  'OPTIONS_INVALID',
  'FORMAT_INVALID',
  'PAYLOAD_INVALID',
]

/**
 * Decides what happens to a delivery whose acceptance failed: `true` returns it to the queue, `false` discards it.
 * Accepts any thrown value, including `undefined`, and never throws.
 *
 * Outages ({@link StoreUnavailableError}) and duplicates in flight are handled by the ingress before it calls this
 * function. If one is passed anyway, it is treated as retryable.
 *
 * A version newer than any registered one indicates a rollout in progress, so it is requeued regardless of the option.
 * Otherwise all messages of a producer that is deployed first would be discarded.
 *
 * Source of the other rules: the LiteBus page on requeue and discard, steps 1 to 3.
 */
function shouldRequeue(error: unknown, requeueOnFailure: boolean): boolean {
  if (isNewerVersion(error)) return true
  if (!requeueOnFailure) return false
  const failure = unwrapException(error)
  return !isLiteBusError(failure, ...terminalCodes) && !isSyntaxError(failure)
}

/** At run time a native `SyntaxError` comes from parsing. Also checks the name, for errors from another realm. */
function isSyntaxError(error: unknown): boolean {
  try {
    if (error instanceof SyntaxError) return true
    return (
      Object.prototype.toString.call(error) === '[object Error]' && (error as Error).name === 'SyntaxError'
    )
  } catch {
    return false
  }
}

/** The shared decision point of every ingress: requeue or discard. */
export const IngressAckPolicy: {
  /** Requeue (`true`) or discard (`false`). */
  readonly shouldRequeue: (error: unknown, requeueOnFailure: boolean) => boolean
  /** Unwraps wrapper errors; see `unwrapException`. */
  readonly unwrapException: (error: unknown) => unknown
} = Object.freeze({ shouldRequeue, unwrapException })
