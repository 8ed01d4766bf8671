import { runRetentionLoop, warnOfProlongedRetention } from '@litebus/core/adapter'
import type { ResolvedProcessorOptions } from './processor-options.ts'
import type { ErrorLog } from './observe/error-log.ts'

/** Deletes old succeeded messages while the processor runs, or warns that retention is not configured. */
export function retain<TTransaction>(
  options: ResolvedProcessorOptions<TTransaction>,
  { errorLog, signal }: { readonly errorLog: ErrorLog; readonly signal: AbortSignal },
): Promise<void> {
  const { store, retention, name, logger } = options
  warnOfProlongedRetention(retention, logger)
  return runRetentionLoop({
    ...options,
    retention,
    chore: 'messages',
    signal,
    warn() {
      logger.warn(
        'retention is not configured, so the store keeps growing: set retention to true, or to false if another service runs it',
        { processor: name },
      )
    },
    async run(request) {
      const { payloads, identities } = await store.runRetention(request)
      return Math.max(payloads, identities)
    },
    onError(error) {
      errorLog.report('retention', error)
    },
  })
}
