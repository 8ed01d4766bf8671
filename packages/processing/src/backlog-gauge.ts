import type { Telemetry, TenantLimits } from '@litebus/core'
import type { Axis, LeaseBatch } from '@litebus/core/adapter'
import { groupWaitingInstruments } from '@litebus/core/internal'

/** Reports which option keeps a group from starting its due messages. */
export interface BacklogGauge {
  /** Records the result of a lease call. */
  leased(batch: LeaseBatch): void
  /** Unregisters the gauge. */
  close(): void
}

interface BacklogGaugeOptions {
  readonly axis: Axis
  readonly group: string
  readonly telemetry: Telemetry
  readonly tenantLimits?: TenantLimits
  /** Whether the processor's loop is leasing, and whether it waits for local capacity. */
  readonly loop: () => 'inactive' | 'polling' | 'full'
}

const reasons = ['rateLimit', 'globalConcurrency', 'concurrency', 'tenantLimits'] as const

/** Registers one series per reason. */
export function createBacklogGauge({
  axis,
  group,
  telemetry,
  tenantLimits,
  loop,
}: BacklogGaugeOptions): BacklogGauge {
  let last: (typeof reasons)[number] | undefined
  const possible = reasons.filter((reason) => reason !== 'tenantLimits' || tenantLimits !== undefined)
  const unregister = possible.map((reason) =>
    telemetry.observe(
      groupWaitingInstruments[axis],
      () => Number(reason === { inactive: undefined, polling: last, full: 'concurrency' }[loop()]),
      { 'litebus.group': group, 'litebus.waiting_for': reason },
    ),
  )
  return {
    leased({ limitedBy, more, hasLimitedTenants }) {
      // A full batch keeps the reason: a group at its limit alternates between full and limited batches.
      last = limitedBy ?? (more ? (last ?? 'concurrency') : undefined)
      if (hasLimitedTenants === true) last ??= 'tenantLimits'
    },
    close() {
      for (const stop of unregister) stop()
    },
  }
}
