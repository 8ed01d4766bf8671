import type { Axis } from '../../api/messages/message-state.ts'
import type { ControlChange, ControlLog } from '../../ports/operations/control-store.ts'
import { coalesce } from '../../util/time/shared-polling.ts'

/** How long a store keeps a pause or resume that a later one has replaced. */
export const controlRetentionMs: number = 365 * 86_400_000

/** The pause that applies to a group: its own, or else that of the service. */
export function pauseOf(pauses: readonly ControlChange[], group: string): ControlChange | undefined {
  return pauses.find((pause) => pause.group === group) ?? pauses.find((pause) => pause.group === undefined)
}

/**
 * The pause of a contract is stored like the pause of a group. In place of the group name, it has this prefix and
 * the contract name, as in `contract:order.placed`. No real group name can start with this prefix.
 */
export const contractScope = 'contract:'

/** The contract that a pause applies to, if any. */
export function contractOfScope(scope: string | undefined): string | undefined {
  return scope?.startsWith(contractScope) === true ? scope.slice(contractScope.length) : undefined
}

/**
 * The names of the contracts that are paused in the inbox or the outbox, according to the given pauses. A pause
 * with `publishing: 'continue'` applies only to the inbox.
 */
export function pausedContractsOf(pauses: readonly ControlChange[], axis: Axis = 'inbox'): string[] {
  return pauses
    .filter(({ publishing }) => axis === 'inbox' || publishing !== 'continue')
    .flatMap(({ group }) => contractOfScope(group) ?? [])
}

/**
 * Text to append to the description of a contract's pause. It says whether only handling is paused, or publishing
 * too. Empty for the pause of a group or service.
 */
export function describeReach(scope: string | undefined, publishing: ControlChange['publishing']): string {
  if (contractOfScope(scope) === undefined) return ''
  return publishing === 'continue' ? ' (handling only)' : ' (handling and publishing)'
}

/** What a pause applies to, in words. */
export function describeScope(scope: string | undefined): string {
  const contract = contractOfScope(scope)
  if (contract !== undefined) return `the contract ${contract}`
  return scope === undefined ? 'the service' : `the handler group ${scope}`
}

/** Implements the pauses of a `ControlStore` on a log of changes. */
export function completeControlLog(
  log: Pick<ControlLog, 'record' | 'pauses' | 'history'>,
): Omit<ControlLog, 'limits' | 'desiredLimits'> {
  const pauses = coalesce(() => log.pauses())
  return {
    ...log,
    desiredState: async (group) => pauseOf(await pauses(), group)?.state ?? 'running',
    pausedContracts: async (axis) => pausedContractsOf(await pauses(), axis),
    setDesiredState: (group, state) =>
      log.record({ group, state, actor: 'application', reason: 'setDesiredState' }),
  }
}

/**
 * Serializes the current pauses and limits, for comparison: two stores with the same pauses and limits give the
 * same text.
 */
export async function controlsOf(control: Pick<ControlLog, 'pauses' | 'limits'>): Promise<string> {
  const pauses = (await control.pauses()).map(({ group, publishing = 'pause' }) => [group, publishing])
  const limits = (await control.limits.current()).map(({ group, override }) => [group, override])
  return [...pauses, ...limits]
    .map((one) => JSON.stringify(one))
    .sort()
    .join()
}
