import type { Clock } from '@litebus/core'
import { answerTo } from '@litebus/core/adapter'

/** How long a request may take. */
export interface RequestLimit {
  /** Time. */
  readonly clock: Clock
  /** Its longest duration. */
  readonly limitMs: number
  /** Gives it up earlier. */
  readonly signal?: AbortSignal
}

/** Sends a request that ends within its limit, also where the client of the SDK does not notice that nobody answers. */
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

/** No answer in time: what was asked for may have been done. */
class RequestTimeout extends Error {
  override readonly name = 'RequestTimeout'
}
