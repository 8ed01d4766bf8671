import type { Clock, Logger } from '@litebus/core'
import type { SqsCalls } from './calls.ts'
import { explained, readFault } from './errors.ts'

type HeldCalls = Pick<SqsCalls, 'remove' | 'hide'>

const repeatMs = 60_000

/** Logs once a minute why SQS refuses to delete or to hide: without that right, all messages come again and again. */
export function tellingRefusals(
  calls: HeldCalls,
  { source, logger, clock }: { readonly source: string; readonly logger: Logger; readonly clock: Clock },
): HeldCalls {
  const telling = (call: keyof HeldCalls, action: string): HeldCalls['remove'] => {
    let toldAtMs = Number.NEGATIVE_INFINITY
    const tell = (error: unknown): never => {
      const { kind, code } = readFault(error)
      if (kind === 'refused' && clock.monotonic() - toldAtMs >= repeatMs) {
        toldAtMs = clock.monotonic()
        logger.warn('SQS refuses a request for messages that were received; they come again', {
          source,
          action,
          reason: explained(code),
        })
      }
      throw error
    }
    return (url, entries) => calls[call](url, entries).catch(tell)
  }
  return {
    remove: telling('remove', 'DeleteMessageBatch'),
    hide: telling('hide', 'ChangeMessageVisibilityBatch'),
  }
}
