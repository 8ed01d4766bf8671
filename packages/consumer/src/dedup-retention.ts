import { errorFields } from '@litebus/core/adapter'
import { runRetentionLoop } from '@litebus/core/internal'
import type { ResolvedConsumerOptions } from './consumer-options.ts'

/** Deletes old dedup keys while the consumer runs, or warns that retention is not configured. */
export async function forgetOldKeys(options: ResolvedConsumerOptions, signal: AbortSignal): Promise<void> {
  const { dedup, logger, source } = options
  if (dedup === undefined) return
  const { store, retention } = dedup
  await runRetentionLoop({
    ...options,
    store,
    retention,
    signal,
    warn() {
      logger.warn(
        'old dedup records are never deleted, so the dedup store grows: set dedup.retention to true, or to false where another service does it',
        { source },
      )
    },
    run: (request) => store.runRetention(request),
    onError(error) {
      logger.error('retention of the dedup store failed', { source, ...errorFields(error) })
    },
  })
}
