import { withTimeout, type Timeout } from '@litebus/core/adapter'

/** Sends a request and aborts it on timeout. The wait ends even if the SDK client hangs. */
export async function abortableRequest<T>(
  send: (abortSignal: AbortSignal) => Promise<T>,
  { clock, limitMs, signal }: Timeout,
): Promise<T> {
  const controller = new AbortController()
  const abort = (): void => {
    controller.abort()
  }
  signal?.addEventListener('abort', abort, { once: true })
  if (signal?.aborted === true) abort()
  const onLate = (): Error => {
    abort()
    return new RequestTimeout(`SQS did not answer within ${String(limitMs)} ms`)
  }
  try {
    return await withTimeout(send(controller.signal), { clock, limitMs, onLate })
  } finally {
    signal?.removeEventListener('abort', abort)
  }
}

/** The request timed out and may have taken effect. */
class RequestTimeout extends Error {
  override readonly name = 'RequestTimeout'
  readonly reason = 'unreachable'
}
