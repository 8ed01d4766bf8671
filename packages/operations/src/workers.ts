import { ArgumentError } from '@litebus/core'
import { definedOptions } from '@litebus/core/adapter'
import { isServedBy, pauseOf } from '@litebus/core/internal'
import { readArguments } from './arguments.ts'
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
    ...((await control.limits?.current()) ?? []),
    ...((await storage.subscriptions?.list()) ?? []),
    ...(await store.backlogs('inbox')),
  ]
  const names = new Set([
    ...instances.flatMap(({ groups = [] }) => groups),
    ...traces.flatMap(({ group }) => group ?? []),
  ])
  const groups = [...names].sort().map((group) =>
    definedOptions<GroupStatus>({
      group,
      instances: instances.filter((instance) => isServedBy(instance, 'inbox', group)).length,
      pausedInstances: instances.filter(({ pausedGroups = [] }) => pausedGroups.includes(group)).length,
      pause: pauseOf(pauses, group),
    }),
  )
  return { instances, groups }
}

/**
 * Records a pause or resume.
 *
 * @throws ArgumentError for an unknown group, since a misspelt name would pause nothing.
 */
export async function setState(
  context: Context,
  state: 'paused' | 'running',
  request: PauseRequest,
): Promise<void> {
  const { group, actor, reason } = readArguments('pause', request)
  if (group !== undefined) await requireGroup(context, group)
  await context.control.record({ ...(group === undefined ? {} : { group }), state, actor, reason })
}

/** @throws ArgumentError unless the storage has a trace of the handler group. */
export async function requireGroup(context: Context, group: string): Promise<void> {
  const known = (await listWorkers(context)).groups.map((status) => status.group)
  if (!known.includes(group))
    throw new ArgumentError(
      `expected a handler group of this service (${known.join(', ') || 'it has none'}), found ${group}`,
    )
}
