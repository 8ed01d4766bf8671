import { createGivenUpLog } from '@litebus/core/adapter'
import { createBlockedKeysLog, createErrorLog } from './observe/error-log.ts'
import type { DeadLetters } from './lease/leaser.ts'
import type { ResolvedProcessorOptions } from './processor-options.ts'

interface ProcessorLogs {
  readonly errorLog: ReturnType<typeof createErrorLog>
  readonly givenUp: ReturnType<typeof createGivenUpLog>
  readonly onDeadLetters: (parked: DeadLetters) => void
  readonly closeLogs: () => void
}

/** Creates the logs of a processor's errors, of its dead letters, and of the keys that those block. */
export function createProcessorLogs<TTransaction>(
  options: ResolvedProcessorOptions<TTransaction>,
): ProcessorLogs {
  const { axis } = options.store
  const givenUp = createGivenUpLog({
    ...options,
    scope: axis === 'inbox' ? 'LiteBus.Inbox' : 'LiteBus.Outbox',
  })
  const blockedKeys = createBlockedKeysLog(options)
  return {
    errorLog: createErrorLog(options),
    givenUp,
    onDeadLetters(parked) {
      const fields = { processor: options.name, ...parked.fields }
      givenUp.report({ ...parked, as: 'deadLettered', place: axis, fields })
      if (options.onKeyDeadLetter === 'block' && parked.count !== 0) blockedKeys.deadLettered()
    },
    closeLogs() {
      givenUp.close()
      blockedKeys.close()
    },
  }
}
