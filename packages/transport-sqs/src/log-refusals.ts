import type { Clock, Logger } from '@litebus/core'
import { createBoundedLines } from '@litebus/core/adapter'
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
): HeldCalls & { close(): void } {
  const lines = createBoundedLines({ clock, lines: 1, windowMs: 60_000 })
  let isClosed = false
  const telling = (call: keyof HeldCalls, action: string): HeldCalls['remove'] => {
    const tell = (error: unknown): never => {
      const { kind, code } = readFault(error)
      if (kind !== 'refused') throw error
      lines.tell(action, (count) => {
        logger.warn('SQS refused a request for received messages; they will be redelivered', {
          source,
          action,
          reason: explained(code),
          count,
        })
      })
      // The timer of a window would keep the process alive.
      if (isClosed) lines.close()
      throw error
    }
    return (url, entries) => calls[call](url, entries).catch(tell)
  }
  return {
    remove: telling('remove', 'DeleteMessageBatch'),
    hide: telling('hide', 'ChangeMessageVisibilityBatch'),
    close() {
      isClosed = true
      lines.close()
    },
  }
}
