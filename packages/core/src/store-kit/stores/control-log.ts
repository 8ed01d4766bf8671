import type { ControlChange, ControlLog, ControlStore } from '../../ports/control-store.ts'
import { coalesce } from '../../util/time/shared-polling.ts'

/** How long a store keeps a pause or resume that a later one has replaced. */
export const controlRetentionMs: number = 365 * 86_400_000

/** The pause that applies to a group: its own, or else that of the service. */
export function pauseOf(pauses: readonly ControlChange[], group: string): ControlChange | undefined {
  return pauses.find((pause) => pause.group === group) ?? pauses.find((pause) => pause.group === undefined)
}

/** Implements the methods of a `ControlStore` on a log of changes. */
export function completeControlLog(log: Omit<ControlLog, keyof ControlStore>): ControlLog {
  const pauses = coalesce(() => log.pauses())
  return {
    ...log,
    desiredState: async (group) => pauseOf(await pauses(), group)?.state ?? 'running',
    setDesiredState: (group, state) =>
      log.record({ group, state, actor: 'application', reason: 'setDesiredState' }),
  }
}
