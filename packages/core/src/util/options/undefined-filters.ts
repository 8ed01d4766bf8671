import { isolateLogger } from '../logging/isolate.ts'
import { consoleLogger } from '../logging/loggers.ts'
import type { Logger } from '../../ports/logger.ts'

/**
 * One fault for each filter that is given without a value. That is a lookup which has failed, and ignoring it would select more.
 *
 * @param names - The fields that are filters. By default, all are.
 */
export function unsetFilterFaults(given: object, names: readonly string[] = Object.keys(given)): string[] {
  return Object.entries(given).flatMap(([name, value]) =>
    value == null && names.includes(name)
      ? `expected a value for ${name}, found ${String(value)}: pass one, or leave the field out`
      : [],
  )
}

/** Warns of the restrictions of a processor that are given as `undefined`. They count as omitted. */
export function warnOfUndefinedProcessorFilters(
  subject: string,
  options: { readonly logger?: Logger },
): void {
  const names = Object.entries<unknown>(options).flatMap(([name, value]) =>
    value === undefined && (name === 'tenants' || name === 'contracts') ? [name] : [],
  )
  if (names.length === 0) return
  isolateLogger(options.logger ?? consoleLogger).warn(
    'a filter is undefined and restricts nothing; omit it if that is intended',
    {
      subject,
      filters: names.join(', '),
    },
  )
}
