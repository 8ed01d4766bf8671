import type { Clock, Logger } from '@litebus/core'
import { absenceOf, errorFields, sleep, withTimeout } from '@litebus/core/adapter'
import type { Intake } from '@litebus/delivery'
import type { IngressBacklogOptions } from './ingress-options.ts'

/** Dependencies of {@link watchBacklog}. */
export interface BacklogWatch {
  /** The subscription. */
  readonly intake: Pick<Intake, 'pause' | 'resume'>
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** The inbox: no error is logged while another part has reported its store as missing. */
  readonly inbox: object
  /** Queue, topic or subscription. */
  readonly source: string
  /** Where log lines go. */
  readonly logger: Logger
  /** The clock. */
  readonly clock: Clock
  /** Resolves when the store can be used. */
  readonly probe: (() => Promise<void>) | undefined
  /** Timeout for one probe or count, in milliseconds. */
  readonly executionBudgetMs: number
}

/** Pauses intake while the inbox has too many pending rows or cannot be used; runs until the signal aborts. */
export async function watchBacklog(
  { high, low, pendingCount, intervalMs }: Required<IngressBacklogOptions>,
  { intake, stopping, inbox, source, logger, clock, probe, executionBudgetMs }: BacklogWatch,
): Promise<void> {
  const timeout = { clock, limitMs: executionBudgetMs, signal: stopping }
  const absence = absenceOf(inbox, { logger, clock })
  let isTold = false
  const tell = (error: unknown): void => {
    if (isTold || stopping.aborted || !absence.isNews(error)) return
    isTold = true
    logger.error('the backlog cannot be counted: intake is paused', { source, ...errorFields(error) })
  }
  while (!stopping.aborted) {
    try {
      if (probe !== undefined) await withTimeout(probe(), timeout)
      const pending = await withTimeout(pendingCount(), timeout)
      isTold = false
      if (pending > high) intake.pause('backlog')
      else if (pending < low || pending === 0) intake.resume('backlog')
    } catch (error) {
      // If the probe or the count fails or times out, assume that the store cannot accept messages either.
      intake.pause('backlog')
      tell(error)
    }
    await sleep(clock, intervalMs, stopping)
  }
}
