import type { GroupStatus } from '@litebus/operations'
import { contractOfScope, contractScope } from '@litebus/core/internal'
import { selectionUrl, type Filters } from '../actions/selection.ts'
import {
  actionLink,
  badge,
  card,
  detail,
  link,
  relativeTime,
  table,
  unavailable,
  urlOf,
} from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { changeLink, pauseNotice } from './pause.ts'

/** A pause is listed under the name of its group, or of its contract. */
const filterOf = (group: string): Filters =>
  group.startsWith(contractScope) ? { contract: contractOfScope(group) } : { group }

export async function workersPage(visit: Visit): Promise<View> {
  const { operations } = visit
  const { instances, groups } = await operations.workers()
  const servicePause = await readServicePause(groups, visit)
  // The page Groups lists the others.
  const listed = groups.filter(({ pause }) => pause?.group !== undefined)
  return {
    heading: 'Workers',
    refreshMs,
    tools: !servicePause.isPaused && actionLink(visit, urlOf('pause'), 'Pause the service…'),
    content: [
      servicePause.notice,
      listed.length > 0 &&
        card(
          'Pauses',
          table(listed, 'No handler groups.', {
            Group: ({ group }) => link(selectionUrl('messages', filterOf(group)), group),
            State: groupState,
            Instances: (group) => group.instances,
            'Paused by': ({ pause }) =>
              pause && [pause.actor, ', ', relativeTime(pause.at, visit), detail(pause.reason)],
            Action: (group) => pauseLink(visit, group),
          }),
        ),
      card(
        counted(instances.length, 'instance'),
        table(instances, 'No bus is running on this storage.', {
          Host: ({ host, id, pid }) => [host ?? id, pid !== undefined && detail(`process ${String(pid)}`)],
          Health: ({ downParts }) =>
            downParts?.length === 0
              ? badge('good', 'Up')
              : downParts?.map(({ name, error }) => [badge('bad', `${name} down`), detail(error)]),
          Service: ({ service }) => service,
          Version: ({ version }) => version,
          Groups: (instance) => instance.groups?.join(', '),
          'Database user': ({ user }) => user,
          Started: ({ startedAt }) => startedAt && relativeTime(new Date(startedAt), visit),
          'Last seen': ({ seenAt }) => relativeTime(seenAt, visit),
        }),
      ),
    ],
  }
}

async function readServicePause(
  groups: readonly GroupStatus[],
  visit: Visit,
): Promise<{ isPaused: boolean; notice: Content }> {
  try {
    // A group's own pause hides that of the service. The overview has all pauses, but is slower.
    const pauses = groups.every(({ pause }) => pause?.group !== undefined)
      ? (await visit.operations.overview()).pauses
      : groups.flatMap(({ pause }) => pause ?? [])
    const pause = pauses.find(({ group }) => group === undefined)
    return { isPaused: pause !== undefined, notice: pause && pauseNotice(pause, visit) }
  } catch (error) {
    return { isPaused: false, notice: unavailable('The pause state of the service', error) }
  }
}

/** Pauses a group, or ends its own pause. */
export function pauseLink(visit: Visit, { group, pause }: GroupStatus): Content {
  return pause?.group === undefined
    ? changeLink(visit, 'pause', group, 'Pause…')
    : changeLink(visit, 'resume', group, 'Resume…')
}

export function groupState({ pause, instances, pausedInstances }: GroupStatus): Content {
  const progress = detail(`${formatCount(pausedInstances)} of ${counted(instances, 'instance')} paused`)
  if (pause !== undefined)
    return pausedInstances < instances ? [badge('warning', 'Pausing'), progress] : badge('warning', 'Paused')
  if (instances === 0) return badge('bad', 'No worker')
  return pausedInstances > 0 ? [badge('info', 'Resuming'), progress] : badge('good', 'Running')
}
