import type { Clock } from '@litebus/core'
import { answerTo } from '@litebus/core/adapter'

/** How long a request may take. */
export interface RequestLimit {
  /** Clock for timers and timestamps. */
  readonly clock: Clock
  /** Its longest duration. */
  readonly limitMs: number
  /** Aborts the request early. */
  readonly signal?: AbortSignal
}

/** Sends a request with a timeout, enforced even if the SDK client hangs. */
export async function requestWithin<T>(
  send: (abortSignal: AbortSignal) => Promise<T>,
  { clock, limitMs, signal }: RequestLimit,
): Promise<T> {
  const controller = new AbortController()
  const abort = (): void => {
    controller.abort()
  }
  signal?.addEventListener('abort', abort, { once: true })
  if (signal?.aborted === true) abort()
  const onLate = (): Error => {
    abort()
    return new RequestTimeout(`expected an answer of SQS within ${String(limitMs)} ms, found none`)
  }
  try {
    return await answerTo(send(controller.signal), { clock, limitMs, onLate })
  } finally {
    signal?.removeEventListener('abort', abort)
  }
}

/** The request timed out and may have taken effect. */
class RequestTimeout extends Error {
  override readonly name = 'RequestTimeout'
}
