import { absenceOf, errorFields } from '@litebus/core/adapter'
import { withTimeout } from '@litebus/core/internal'
import { untilProbed, type Intake } from '@litebus/delivery'
import type { ResolvedIngressOptions } from './ingress-options.ts'

/** How long a start waits for the first probe of the store. */
const firstProbeMs = 5000
const waits = { initialDelayMs: 100, multiplier: 2, maxDelayMs: 2000, jitter: 'equal' } as const

/**
 * Suspends intake until the store is available. Each subscription counts as a delivery of every prefetched message, so
 * restarts during an outage would otherwise take them past the broker's delivery limit.
 */
export async function suspendWithoutStore(
  { probe, inbox, source, logger, clock, random }: ResolvedIngressOptions,
  intake: Pick<Intake, 'suspend'>,
  stopping: AbortSignal,
): Promise<void> {
  if (probe === undefined) return
  try {
    await withTimeout(probe(), { clock, limitMs: firstProbeMs, signal: stopping })
  } catch (error) {
    if (stopping.aborted) return
    const absence = absenceOf(inbox, { logger, clock })
    const level = !absence.isReported() && absence.isNews(error) ? 'error' : 'info'
    logger[level]('store is unavailable: the ingress subscribes when it is back', {
      source,
      ...errorFields(error),
    })
    intake.suspend(async (signal) => {
      await untilProbed({ probe, waits, clock, random }, signal)
    })
  }
}

/** Warns if nothing would keep a delivery that the ack policy discards. */
export function warnOfLossyDiscards(options: ResolvedIngressOptions): void {
  const { storeEverything, onDiscard, transport, source, logger } = options
  if (storeEverything || onDiscard !== undefined || transport.capabilitiesOf(source).nativeDeadLetter) return
  logger.warn(
    'messages with an unknown contract or an invalid body will be lost: set onDiscard or storeEverything, or declare the dead-letter queue of the source',
    { source },
  )
}
