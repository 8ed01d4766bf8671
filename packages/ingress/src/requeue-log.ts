import type { Logger } from '@litebus/core'
import type { BoundedLines, Delivery } from '@litebus/core/adapter'
import { errorType } from '@litebus/core/internal'
import { messageIdOf } from '@litebus/delivery/internal'
import { IngressAckPolicy } from './ingress-ack-policy.ts'
import { CallbackFault } from './callback-fault.ts'

/** Logs deliveries that the ack policy requeues. */
export interface RequeueLog {
  /** Logs a requeue with the error's type, never its text. */
  wentBack(delivery: Delivery, error: unknown): void
}

/** Creates the rate-limited log. */
export function createRequeueLog(options: {
  readonly source: string
  readonly logger: Logger
  readonly lines: BoundedLines
}): RequeueLog {
  const { source, logger, lines } = options
  return {
    wentBack(delivery, cause) {
      const failure = IngressAckPolicy.unwrapException(cause)
      const thrown = failure instanceof CallbackFault ? failure.cause : failure
      const error = errorType(IngressAckPolicy.unwrapException(thrown))
      lines.tell(`went back ${error}`, (count) => {
        const messageId = messageIdOf(delivery)
        logger.warn('deliveries are requeued after a transient failure', {
          source,
          error,
          messageId,
          count,
        })
      })
    },
  }
}
