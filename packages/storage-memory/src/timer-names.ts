import type { TimerKey, TimerStore } from '@litebus/core/adapter'
import { uniqueSendPrefix } from '@litebus/core/internal'
import type { TimerTable } from './timer-table.ts'
import type { Triggers } from './timer-triggers.ts'

/** The name of a timer in its table. */
export function nameOf({ key, contractName, tenantId = '' }: TimerKey): string {
  return JSON.stringify(['timer', key, contractName, tenantId])
}

/** See `TimerStore.hasKey`. */
export function hasKey(
  { timers, firings }: TimerTable,
  triggers: Triggers,
  ...[contractName, key, withTenant]: Parameters<TimerStore['hasKey']>
): boolean {
  return [...timers.committed, ...triggers.log.committed()].some(([name, { message, firingId = '' }]) => {
    const [, itsKey, itsContract, tenantId] = JSON.parse(name) as string[]
    const isWaiting = message !== undefined || firings.committed.get(firingId)?.isCancelled === false
    return (
      isWaiting &&
      (tenantId !== '') === withTenant &&
      itsContract === contractName &&
      (itsKey === key || itsKey === uniqueSendPrefix + key)
    )
  })
}
