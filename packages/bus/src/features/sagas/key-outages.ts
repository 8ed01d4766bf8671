import { isLiteBusError, type Clock } from '@litebus/core'
import { missingKeyOf } from '@litebus/core/internal'

/** Held deliveries can stall their source, and a provider may fail for good for a deleted key. */
const holdMs = 60_000
const maxKeys = 10_000

/**
 * Creates the test of whether an error is a recent failure or delay of the key provider. A key that has arrived once stays
 * cached through later failures, so only the first outage of each key is timed.
 */
export function createKeyOutageCheck(clock: Clock): (error: unknown) => boolean {
  const deadlines = new Map<string, number>()
  return (error) => {
    const keyId = missingKeyOf(error)
    if (keyId === undefined) return false
    const { cause } = error as Error
    const isUnknownKey = cause === undefined || isLiteBusError(cause, 'OPTIONS_INVALID')
    if (isUnknownKey) return false
    if (!deadlines.has(keyId)) deadlines.set(keyId, clock.monotonic() + holdMs)
    if (deadlines.size > maxKeys) deadlines.delete(deadlines.keys().next().value ?? '')
    return clock.monotonic() < (deadlines.get(keyId) ?? -Infinity)
  }
}
