import { isolateLogger } from '../logging/isolate.ts'
import { consoleLogger } from '../logging/loggers.ts'
import type { Logger } from '../../ports/logger.ts'

/** Warns of restrictions given as `undefined`. They count as omitted, so an unset variable selects more messages. */
export function warnOfUndefinedFilters(
  subject: string,
  filters: object,
  logger: Logger = consoleLogger,
): void {
  const names = Object.entries(filters).flatMap(([name, value]) => (value === undefined ? [name] : []))
  if (names.length === 0) return
  isolateLogger(logger).warn('a filter is undefined and restricts nothing; omit it if that is intended', {
    subject,
    filters: names.join(', '),
  })
}

/** The same for the options of a processor. */
export function warnOfUndefinedProcessorFilters(
  subject: string,
  options: { readonly logger?: Logger },
): void {
  const filters = Object.entries(options).filter(([name]) => name === 'tenants' || name === 'contracts')
  warnOfUndefinedFilters(subject, Object.fromEntries(filters), options.logger)
}
