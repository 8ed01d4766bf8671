/* Lets a storage or transport that was given no logger use the logger of its bus, which is created after it. */
import type { Logger } from '../../ports/runtime/logger.ts'
import { processWide } from '../process/process-wide.ts'
import { isolateLogger } from './isolate.ts'
import { consoleLogger } from './loggers.ts'

/** For each logger of {@link adoptableLogger} that still writes to the console, the function that redirects it. */
const redirects = processWide('adoptableLoggers', () => new WeakMap<Logger, (target: Logger) => void>())

/**
 * Returns the logger for a storage or transport, which never throws. `given` is its option `logger`. Without that option,
 * the result writes to the console until {@link adoptLogger} is called with it.
 *
 * A bus is usually created directly after its storage and transport. So lines that are logged during their creation are
 * written a microtask later, when the bus has had the opportunity to hand over its logger.
 */
export function adoptableLogger(given: Logger | null | undefined): Logger {
  if (given != null) return isolateLogger(given)
  let target = isolateLogger(consoleLogger)
  let early: (() => void)[] | undefined = []
  const flush = (): void => {
    for (const write of early ?? []) write()
    early = undefined
  }
  void Promise.resolve().then(flush)
  const level =
    (name: keyof Logger): Logger['info'] =>
    (...line) => {
      const write = (): void => {
        target[name](...line)
      }
      if (early === undefined) write()
      else early.push(write)
    }
  const logger = { debug: level('debug'), info: level('info'), warn: level('warn'), error: level('error') }
  redirects.set(logger, (other) => {
    target = isolateLogger(other)
    flush()
  })
  return logger
}

/**
 * Implements the member `adoptLogger` of a storage or transport: makes `own`, a result of {@link adoptableLogger}, write to
 * `ofBus`. Does nothing if `own` came from an option, or has already adopted a logger.
 */
export function adoptLogger(own: Logger, ofBus: Logger): void {
  redirects.get(own)?.(ofBus)
  redirects.delete(own)
}
