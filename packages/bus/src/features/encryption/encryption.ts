import type { Logger } from '@litebus/core'
import { cipherOf } from '@litebus/processing/internal'
import type { Feature } from '../../background/feature.ts'
import type { BusPlan } from '../../plan/plan.ts'

/** Checks the keys at start and for health. Writers and processors encrypt by themselves, since they also run without a bus. */
export function createEncryption<TTransaction>(
  { options: { encryption } }: BusPlan<TTransaction>,
  logger: Logger,
): Feature<TTransaction> {
  if (encryption === undefined) return {}
  const cipher = cipherOf(encryption).logTo(logger)
  return {
    startCheck: {
      name: 'encryption',
      start: () => cipher.verify(logger),
      probe: () => (cipher.hasStaleKeys ? 'degraded' : undefined),
    },
  }
}
