import { isLiteBusError, type Clock, type Logger } from '@litebus/core'
import { type Finding, withTimeoutOr } from '@litebus/core/adapter'
import type { Feature } from '../background/feature.ts'
import type { Layout } from './layout.ts'

const checkMs = 5000
/** Covers a tenant whose first transaction stays open for a while. */
const newTenantMs = 60_000
const fullCheckMs = 600_000
/** Only a full check can show that a fault is gone. */
const faultCheckMs = 30_000

/** Reports a configuration that a store contradicts after the start, as when another release maps tenants differently. */
export function watchLayout<TTransaction>(
  layout: Layout,
  name: string,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Feature<TTransaction> {
  let finding: Finding | undefined
  let fullAt = clock.monotonic()

  const check = async (): Promise<void> => {
    const isFull = clock.monotonic() - fullAt > (finding === undefined ? fullCheckMs : faultCheckMs)
    if (isFull) fullAt = clock.monotonic()
    try {
      await layout.recheck(name, isFull ? undefined : newTenantMs)
      if (isFull) finding = undefined
    } catch (error) {
      // The worker and the relay report an unavailable store.
      if (!isLiteBusError(error, 'OPTIONS_INVALID') || error.message === finding?.problem) return
      const remedy = 'Give all instances the same partitions and the same mapping.'
      finding = { check: 'schema', severity: 'error', problem: error.message, remedy }
      logger.error('the partitions of this instance differ from the recorded ones', {
        problem: error.message,
      })
    }
  }
  return {
    describe: () => ({ findings: finding ? [finding] : [] }),
    async flush(budgetMs) {
      await withTimeoutOr(layout.flush(), { clock, limitMs: Math.min(1000, budgetMs / 6) }, undefined)
    },
    tasks: [{ name: 'the layout check', everyMs: checkMs, skipsDrain: true, run: check }],
    health: { name: 'layout', probe: () => finding && 'degraded', stop: () => undefined },
  }
}
