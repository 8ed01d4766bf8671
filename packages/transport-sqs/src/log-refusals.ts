import type { Clock, Logger } from '@litebus/core'
import { createLogThrottle } from '@litebus/core/internal'
import type { SqsCalls } from './calls.ts'
import { explained, readFault } from './errors.ts'

type HeldCalls = Pick<SqsCalls, 'remove' | 'hide'>

/**
 * Logs why and how often SQS refuses deletes or visibility changes. Without those permissions, every message is
 * redelivered repeatedly.
 */
export function loggingRefusals(
  calls: HeldCalls,
  { source, logger, clock }: { readonly source: string; readonly logger: Logger; readonly clock: Clock },
): HeldCalls {
  const throttle = createLogThrottle(clock, 60_000)
  const logging = (call: keyof HeldCalls, action: string): HeldCalls['remove'] => {
    const log = (error: unknown): never => {
      const { kind, code } = readFault(error)
      const count = kind === 'refused' ? throttle(action) : 0
      if (count > 0) {
        const fields = { source, action, reason: explained(code), count }
        logger.warn('SQS refused a request for received messages; they will be redelivered', fields)
      }
      throw error
    }
    return (url, entries) => calls[call](url, entries).catch(log)
  }
  return {
    remove: logging('remove', 'DeleteMessageBatch'),
    hide: logging('hide', 'ChangeMessageVisibilityBatch'),
  }
}
