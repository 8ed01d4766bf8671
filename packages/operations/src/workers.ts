import { ArgumentError } from '@litebus/core'
import type { LiveInstance } from '@litebus/core/adapter'
import {
  definedOptions,
  pauseOf,
  contractOfScope,
  contractScope,
  pausedContractsOf,
} from '@litebus/core/internal'
import { isServedBy } from '@litebus/processing/internal'
import { readRequest, axes } from './arguments.ts'
import type { Context } from './options.ts'
import type { GroupStatus, PauseRequest, Workers } from './types.ts'

/** The database users of the running buses. */
export async function instanceUsers({ store }: Context): Promise<readonly string[]> {
  return [...new Set((await store.instances()).flatMap(({ user }) => user ?? []))]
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
    ...instances.flatMap(({ groups = [] }) => groups),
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
      instances: instances.filter((instance) => isServedBy(instance, 'inbox', group)).length,
      pausedInstances: instances.filter(({ pausedGroups = [] }) => pausedGroups.includes(group)).length,
      pause: pauseOf(pauses, group),
    })
  })
  return { instances, groups }
}

/**
 * Records a pause or resume.
 *
 * @throws ArgumentError for an unknown group or contract, since a misspelt name would pause nothing.
 */
export async function setState(
  context: Context,
  state: 'paused' | 'running',
  request: PauseRequest,
): Promise<void> {
  const {
    group: named,
    contract = contractOfScope(named),
    publishing,
    actor,
    reason,
  } = readRequest('pause', request)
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
    actor,
    reason,
  })
  if (state === 'paused' && contract !== undefined && publishing === undefined)
    context.logger.warn(
      "the pause of a contract also stops its publishing, so other services may time out: choose with publishing: 'continue' or 'pause'",
      { contractName: contract },
    )
}

/** @throws ArgumentError unless the storage has a trace of the handler group. */
export async function requireGroup(context: Context, group: string): Promise<void> {
  const known = (await listWorkers(context)).groups
    .map((status) => status.group)
    .filter((name) => !name.startsWith(contractScope))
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
