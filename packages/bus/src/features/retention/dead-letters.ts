/* Deletes old dead letters, in the groups whose `retention` has `deadLetterMs`. */
import { OptionsError } from '@litebus/core'
import type { Axis, ListPosition } from '@litebus/core/adapter'
import { defaultGroup, readRetention } from '@litebus/core/internal'
import { expiryNotePrefix, readOverdue } from '@litebus/processing/internal'
import { retentionTask, type Task } from '../../background/tasks.ts'
import type { WorkerOptions } from '../../plan/bus-options.ts'
import type { BusPlan } from '../../plan/plan.ts'
import { serviceGroup } from '../../send/route.ts'

/** The dead letters that one transaction deletes. */
const portion = 500

/** The options of the processor of one group. */
interface Scope {
  readonly axis: Axis
  readonly group: string
  /** The name of those options, for an error. */
  readonly option: string
  readonly options: Pick<WorkerOptions<unknown>, 'retention' | 'onKeyDeadLetter' | 'random'>
}

/** Creates the tasks for the stores from which this bus deletes. Only a bus that processes a group knows what its dead letters block. */
export function expiryTasks<TTransaction>(plan: BusPlan<TTransaction>, axes: readonly Axis[]): Task[] {
  const { groups, options } = plan
  const scopes: Scope[] = [
    ...groups.map(({ name, options: own, setsRetention }) => ({
      axis: 'inbox' as const,
      group: name,
      option: setsRetention ? `groups.${name}` : 'worker',
      options: own,
    })),
    ...[defaultGroup, serviceGroup].map((group) => ({
      axis: 'outbox' as const,
      group,
      option: 'relay',
      options: options.relay ?? {},
    })),
  ]
  return scopes
    .filter(({ axis }) => axes.includes(axis) && !options.sendOnly)
    .flatMap((scope) => {
      const deadLetterMs = deadLetterMsOf(scope)
      return deadLetterMs === undefined ? [] : tasksOf(plan, scope, deadLetterMs)
    })
}

/** @throws OptionsError if dead letters would be forgotten before other messages are. */
function deadLetterMsOf({ option, options: { retention } }: Scope): number | undefined {
  if (typeof retention !== 'object' || retention.deadLetterMs === undefined) return undefined
  const { deadLetterMs, ...others } = retention
  const { dedupRetentionMs } = readRetention(others)
  if (Number.isSafeInteger(deadLetterMs) && deadLetterMs >= dedupRetentionMs) return deadLetterMs
  throw new OptionsError('bus', [
    `expected ${option}.retention.deadLetterMs to be an integer of at least dedupRetentionMs and retentionMs (${String(dedupRetentionMs)}), found ${String(deadLetterMs)}: the id of a deleted dead letter is forgotten, so a duplicate would run. Raise it, or lower dedupRetentionMs and retentionMs`,
  ])
}

function tasksOf<TTransaction>(
  { storage }: BusPlan<TTransaction>,
  { axis, group, options }: Scope,
  deadLetterMs: number,
): Task[] {
  const { operations, timers } = storage.given
  const skipsDeadLetters = options.onKeyDeadLetter === 'skip'
  const note = {
    actor: 'retention',
    reason: `older than deadLetterMs (${String(deadLetterMs)})`,
    subject: `expired dead letters, group ${group}`,
  }
  // Each run continues where the last has ended, so the dead letters that stay cannot hide the others.
  let after: ListPosition | undefined
  const remove = async (limit: number): Promise<number> => {
    const before = new Date(Math.max(0, (await timers.state()).now - deadLetterMs))
    const { expired: ids, next } = await readOverdue(
      operations,
      { axis, group, before, skipsDeadLetters },
      { limit: portion, after },
    )
    // These bounds leave out a message that was redriven meanwhile, also if it has failed again.
    const purge = { action: 'purge', axis, filter: { ids }, states: ['parked'], storedBy: before } as const
    if (ids.length > 0) await operations.work.changeMessages(purge, note, { limit: portion })
    after = next
    return next !== undefined && ids.length > 0 ? limit : 0
  }
  return [
    {
      name: 'recording the expiry of dead letters',
      everyMs: 3_600_000,
      firstMs: 0,
      warns: {},
      run: () =>
        storage.streams.set({
          stream: `${expiryNotePrefix}${axis}:${group}`,
          fact: 'deadLetterMs',
          value: deadLetterMs,
        }),
    },
    retentionTask(
      { axis, group, of: 'dead letters' },
      () => [deadLetterMs, skipsDeadLetters],
      remove,
      options.random,
    ),
  ]
}
