import { createLogThrottle, withoutSecrets } from '@litebus/core/adapter'
import type { ResolvedKafkaOptions } from '../options.ts'

/** Creates the logger of one client. `onError` gets each of its error lines. */
export type ClientLogger = (onError?: (line: string) => void) => object

/** The client reports most failures only in its log. Each kind is passed on once a minute for all clients. */
export function createClientLog({
  logger,
  clock,
}: Pick<ResolvedKafkaOptions, 'logger' | 'clock'>): ClientLogger {
  const throttle = createLogThrottle(clock, 60_000)
  return (onError) => {
    const made = {
      debug: () => undefined,
      info: () => undefined,
      warn(line: unknown) {
        logger.debug('the Kafka client says', { line: textOf(line) })
      },
      error(line: unknown) {
        const reason = textOf(line)
        // Repetitions differ in their durations and counts.
        const count = throttle(reason.replaceAll(/ \(after .*|\d+/gu, ''))
        if (count > 0) logger.warn('the Kafka client reports an error', { reason, count })
        onError?.(reason)
      },
      setLogLevel: () => undefined,
      namespace: (): object => made,
    }
    return made
  }
}

/** Removes the name of the thread, the client's preamble and the stack trace. */
function textOf(line: unknown): string {
  const text = String(line).replace(/^(?:\[thrd:.*?\]: |Error: |.*? Error details: (?:\w+: )?)/u, '')
  return withoutSecrets(text.split(/\n| : /u, 1).join(), [])
}
