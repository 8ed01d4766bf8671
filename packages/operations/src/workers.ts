import { ArgumentError } from '@litebus/core'
import type { ControlChange, LiveInstance } from '@litebus/core/adapter'
import {
  definedOptions,
  pauseOf,
  contractOfScope,
  contractScope,
  pausedContractsOf,
} from '@litebus/core/internal'
import { describePause, isServedBy } from '@litebus/processing/internal'
import { readRequest, axes } from './arguments.ts'
import type { Context } from './options.ts'
import type { GroupStatus, PauseRequest, Workers } from './types.ts'

/** The number of instances that run the handlers or steps of an inbox group, and of those that have paused it. */
export function countInstances(
  instances: readonly LiveInstance[],
  group: string,
): Pick<GroupStatus, 'instances' | 'pausedInstances'> {
  const running = instances.filter(
    (one) => isServedBy(one, 'inbox', group) || one.stepGroups?.includes(group),
  )
  const paused = instances.filter(
    ({ pausedGroups = [], stepLimits = [] }) =>
      pausedGroups.includes(group) || stepLimits.some((one) => one.group === group && one.isPaused),
  )
  return { instances: running.length, pausedInstances: paused.length }
}

/** The pauses that hold the messages of some groups and contracts, in words. */
export function describePauses(
  pauses: readonly ControlChange[],
  messages: readonly { readonly group: string; readonly contract: string }[],
): string[] {
  const holds = (pause: ControlChange): boolean =>
    messages.some(
      ({ group, contract }) => pause === pauseOf(pauses, group) || contractOfScope(pause.group) === contract,
    )
  return pauses.filter(holds).map(describePause)
}

/** Lists the instances, and every group of which the storage has a trace. */
export async function listWorkers({ store, control, storage }: Context): Promise<Workers> {
  const instances = await store.instances()
  const pauses = await control.pauses()
  const traces = [
    ...pauses,
    ...(await control.limits.current()),
    ...(await storage.subscriptions.list()),
    ...(await store.backlogs('inbox')),
  ]
  const contractsOf = ({ processors = [] }: LiveInstance): string[] =>
    processors.flatMap(({ pausedContracts = [] }) => pausedContracts)
  const names = new Set([
    ...instances.flatMap(contractsOf).map((contract) => contractScope + contract),
    ...instances.flatMap(({ groups = [], stepGroups = [] }) => [...groups, ...stepGroups]),
    ...traces.flatMap(({ group }) => group ?? []),
  ])
  const groups = [...names].sort().map((group) => {
    const contract = contractOfScope(group)
    if (contract !== undefined) {
      const working = instances.filter(({ processors }) => processors?.length !== 0)
      const pause = pauses.find((one) => one.group === group)
      // A pause or resume is confirmed when the last processor of an instance follows it.
      const holds = ({ processors }: LiveInstance): boolean =>
        processors?.[pause ? 'every' : 'some'](
          ({ axis, pausedContracts = [] }) =>
            pausedContracts.includes(contract) === (axis === 'inbox' || pause?.publishing !== 'continue'),
        ) === true
      return definedOptions<GroupStatus>({
        group,
        instances: working.length,
        pausedInstances: working.filter(holds).length,
        pause,
      })
    }
    return definedOptions<GroupStatus>({
      group,
      ...countInstances(instances, group),
      pause: pauseOf(pauses, group),
    })
  })
  return { instances, groups }
}

/**
 * Records a pause or resume. A resume also ends the holds of its groups.
 *
 * @throws ArgumentError for an unknown group or contract, since a misspelt name would pause nothing.
 */
export async function setState(
  context: Context,
  state: 'paused' | 'running',
  request: PauseRequest,
): Promise<void> {
  const { group: named, contract = contractOfScope(named), publishing, ...by } = readRequest('pause', request)
  const group = contract === undefined ? named : contractScope + contract
  if ((named ?? group) !== group)
    throw new ArgumentError('expected a group or a contract, found both: pause each separately')
  if (contract === undefined && publishing !== undefined)
    throw new ArgumentError(
      'expected publishing only with a contract, found none: other pauses never stop publishing, so leave it out',
    )
  if (contract !== undefined) await requireContract(context, contract)
  else if (group !== undefined) await requireGroup(context, group)
  await context.control.record({
    ...(group === undefined ? {} : { group }),
    ...(state === 'paused' && publishing && { publishing }),
    state,
    ...by,
  })
  if (state === 'running' && contract === undefined)
    for (const resumed of group === undefined ? await groupsOf(context) : [group])
      await context.storage.inbox.limits.endHolds(resumed)
  if (state === 'paused' && contract !== undefined && publishing === undefined)
    context.logger.warn(
      "the pause of a contract also stops its publishing, so other services may time out: choose with publishing: 'continue' or 'pause'",
      { contractName: contract },
    )
}

async function groupsOf(context: Context): Promise<readonly string[]> {
  const { groups } = await listWorkers(context)
  return groups.map(({ group }) => group).filter((name) => !name.startsWith(contractScope))
}

/** @throws ArgumentError unless the storage has a trace of the handler group. */
export async function requireGroup(context: Context, group: string): Promise<void> {
  const known = await groupsOf(context)
  if (!known.includes(group))
    throw new ArgumentError(
      `expected a handler group of this service (${known.join(', ') || 'it has none'}), found ${group}`,
    )
}

async function requireContract({ store, control, storage }: Context, contract: string): Promise<void> {
  const known = [
    ...(await store.instances()).flatMap(({ handles, sends }) => [...handles, ...sends]),
    ...(await storage.subscriptions.list()).map((one) => one.contract),
    ...pausedContractsOf(await control.pauses()),
  ]
  if (known.includes(contract)) return
  for (const axis of axes)
    if ((await store.work.browse(axis, { contract }, { limit: 1 })).length === 1) return
  throw new ArgumentError(`expected a contract of this service, found ${contract}: check its name`)
}
