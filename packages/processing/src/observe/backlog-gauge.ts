import type { Telemetry, TenantLimits } from '@litebus/core'
import type { Axis, LeaseBatch } from '@litebus/core/adapter'
import { groupWaitingInstruments } from '@litebus/core/internal'

/** Reports which option keeps a group from starting its due messages. */
export interface BacklogGauge {
  /** Records the result of a lease call. */
  leased(batch: Pick<LeaseBatch, 'limitedBy' | 'more' | 'hasLimitedTenants'>): void
  close(): void
}

interface BacklogGaugeOptions {
  readonly axis: Axis
  readonly group: string
  readonly telemetry: Telemetry
  readonly tenantLimits?: TenantLimits | undefined
  /**
   * Returns the state of the processor's polling loop: `polling` while it leases, `full` while it waits for local
   * capacity, and `inactive` while the processor is neither running nor draining.
   */
  readonly loop: () => 'inactive' | 'polling' | 'full'
}

const reasons = ['rateLimit', 'globalConcurrency', 'concurrency', 'tenantLimits', 'hold'] as const

/** Registers the gauge, with one series for each option that can keep a group waiting. */
export function createBacklogGauge({
  axis,
  group,
  telemetry,
  tenantLimits,
  loop,
}: BacklogGaugeOptions): BacklogGauge {
  let last: (typeof reasons)[number] | undefined
  const possible = reasons.filter(
    (reason) =>
      (reason !== 'tenantLimits' || tenantLimits !== undefined) && (reason !== 'hold' || axis === 'inbox'),
  )
  const unregister = possible.map((reason) =>
    telemetry.observe(
      groupWaitingInstruments[axis],
      () => Number(reason === { inactive: undefined, polling: last, full: 'concurrency' }[loop()]),
      { 'litebus.group': group, 'litebus.waiting_for': reason },
    ),
  )
  return {
    leased({ limitedBy, more, hasLimitedTenants }) {
      // If more rows are due but the store names no limit, keep the previous reason. A group at its limit
      // alternates between such batches and batches that name the limit, so the gauge would otherwise flicker.
      last = limitedBy ?? (more ? (last ?? 'concurrency') : undefined)
      if (hasLimitedTenants === true) last ??= 'tenantLimits'
    },
    close() {
      for (const stop of unregister) stop()
    },
  }
}
