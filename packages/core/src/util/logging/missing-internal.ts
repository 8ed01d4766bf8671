import type { Logger } from '../../ports/runtime/logger.ts'

/** A private part of an SDK that an adapter uses. */
interface SdkInternal {
  /** The SDK's package name. */
  readonly sdk: string
  /** Name of the private part. */
  readonly internal: string
  /** What the user may observe without it. */
  readonly effect: string
}

const reported = new WeakMap<Logger, Set<string>>()

/** Warns once per logger and internal. */
export function warnOfMissingInternal(logger: Logger, missing: SdkInternal): void {
  const names = reported.get(logger) ?? new Set()
  if (names.has(missing.internal)) return
  reported.set(logger, names.add(missing.internal))
  logger.warn('a private part of an SDK was not found', {
    ...missing,
    advice: `use a version of ${missing.sdk} in the peer range, unwrapped, and mark it as external in a bundle`,
  })
}
