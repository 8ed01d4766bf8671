import { storeLimits } from '../../api/messages/storable.ts'

/**
 * Clamps a delay to what every store accepts: finite, not negative, at most 100 years. `NaN` becomes 0, since a store
 * that compared with it would never lease again.
 */
export function boundedDelayMs(delayMs: number): number {
  return delayMs > 0 ? Math.min(delayMs, storeLimits.delayMs) : 0
}
