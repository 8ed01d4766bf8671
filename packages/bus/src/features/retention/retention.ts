import { isDeepStrictEqual } from 'node:util'
import { OptionsError, type Logger, type RetentionRequest } from '@litebus/core'
import { type Axis, type EndedElsewhere, createLogThrottle } from '@litebus/core/adapter'
import { warnOfProlongedRetention } from '@litebus/core/internal'
import type { Feature } from '../../background/feature.ts'
import { retentionTask, type Occasion, type Task } from '../../background/tasks.ts'
import type { BusPlan } from '../../plan/plan.ts'
import {
  forever,
  readTimes,
  recordingTask,
  timesOf,
  type Times,
  type TimesByScope,
} from './recorded-times.ts'
import { expiryTasks } from './dead-letters.ts'

/**
 * How long a new bus is assumed to be a short-lived script. A bus counts as a script if it calls `drain`. A new bus
 * might call it later, so every bus is treated as a script for this long after its creation.
 *
 * Scripts are more cautious about deleting old messages. Suppose that another bus has recorded that retention is off.
 * That means "this instance does not delete", not "keep everything", so a long-running bus still applies the default
 * retention times. A script without retention options plays safe, and deletes nothing.
 */
const scriptMs = 60_000

/**
 * Creates the tasks that delete old messages. A bus whose options set retention times records these times in
 * the storage. A bus without such options, for example in a script, reads the recorded times, and keeps
 * messages at least that long.
 */
export function createRetention<TTransaction>(
  plan: BusPlan<TTransaction>,
  logger: Logger,
  elsewhere: EndedElsewhere | undefined,
): Feature<TTransaction> {
  const { groups, options, storage } = plan
  const own = new Map<string, Times>()
  const axes: Axis[] = []
  const read = (scope: string, given: { readonly retention?: RetentionRequest | boolean } = {}): void => {
    if (!('retention' in given)) return
    try {
      own.set(scope, timesOf(given.retention))
    } catch (error) {
      throw new OptionsError('bus', [`${optionOf(scope)}.${(error as Error).message}`])
    }
    warnOfProlongedRetention(given.retention, logger)
  }
  if (!options.sendOnly && options.handlers.length > 0) {
    read('inbox', groups[0]?.options)
    for (const group of groups.slice(1)) if (group.setsRetention) read(`inbox:${group.name}`, group.options)
    axes.push('inbox')
  }
  if (options.transport !== undefined && (plan.routed.length > 0 || plan.topology !== undefined)) {
    read('outbox', options.relay)
    axes.push('outbox')
  }
  const deletesFrom = axes.filter((axis) =>
    own.has(axis) ? own.get(axis)?.retentionMs !== forever : !options.sendOnly,
  )
  return {
    tasks: [
      recordingTask(own, storage.streams),
      ...axes.map((axis) => deletionTask(axis, own, plan, { logger, elsewhere })),
      ...expiryTasks(plan, axes),
    ],
    describe: () => ({ ...longestRetention(plan), deletesFrom }),
  }
}

function optionOf(scope: string): string {
  return { outbox: 'relay', inbox: 'worker' }[scope] ?? scope.replace('inbox:', 'groups.')
}

function deletionTask<TTransaction>(
  axis: Axis,
  own: TimesByScope,
  { storage, options }: BusPlan<TTransaction>,
  { logger, elsewhere }: { readonly logger: Logger; readonly elsewhere: EndedElsewhere | undefined },
): Task {
  const throttle = createLogThrottle(options.clock, Infinity)
  const warnOnce = (text: string): void => {
    if (throttle(text) > 0) logger.warn(text)
  }
  const positions = new Map<string, string | undefined>()
  const createdAt = options.clock.monotonic()
  let isScript = options.sendOnly
  const remove = async (limit: number, occasion: Occasion): Promise<number> => {
    isScript ||= occasion === 'drain'
    const isYoung = occasion === 'period' && options.clock.monotonic() - createdAt < scriptMs
    const all = await readTimes(axis, own, storage.streams, isScript || isYoung)
    const policies = [...all].filter(
      ([scope, times]) => scope === axis || !isDeepStrictEqual(times, all.get(axis)),
    )
    const groups = policies.map(([scope]) => scope.slice('inbox:'.length))
    let most = 0
    for (const [index, [scope, times]] of policies.entries()) {
      if (Object.values(times).includes(forever)) {
        if (isScript && !own.has(scope) && scope === axis)
          warnOnce(
            `this process deletes nothing from the ${axis}, because another process has set ${optionOf(scope)}.retention to false: set it here too, or to true to delete old ones`,
          )
      } else if (policies.length === 1) {
        const {
          payloads,
          identities,
          held = 0,
        } = await storage[axis].runRetention({ ...times, limit }, elsewhere)
        most = Math.max(payloads, identities + held)
      } else {
        const selection = {
          groups: index === 0 ? groups.slice(1) : groups.slice(index, index + 1),
          isExcluded: index === 0,
        }
        const key = JSON.stringify(selection)
        const { examined, next } = await storage.inbox.runGroupRetention(
          { ...times, limit },
          { ...selection, after: positions.get(key) },
          elsewhere,
        )
        positions.set(key, next)
        most = Math.max(most, examined)
      }
    }
    return most
  }
  return retentionTask(
    { axis },
    () => [isScript, ...own],
    remove,
    options[axis === 'inbox' ? 'worker' : 'relay']?.random,
  )
}

function longestRetention<TTransaction>({ groups, options: { relay } }: BusPlan<TTransaction>): {
  readonly retentionMs?: number
} {
  const own = groups.filter(({ options }) => options.retention !== groups[0]?.options.retention)
  const ofGroups = own.map(({ options: { retention } }) =>
    retention === false ? { retentionMs: forever } : retention,
  )
  const retentions = [groups[0]?.options.retention, relay?.retention, ...ofGroups].flatMap((retention) =>
    typeof retention === 'object' ? (retention.retentionMs ?? []) : [],
  )
  return retentions.length === 0 ? {} : { retentionMs: Math.max(...retentions) }
}
