import { isDeepStrictEqual } from 'node:util'
import type { Logger, RetentionRequest } from '@litebus/core'
import { readRetention, warnOfProlongedRetention } from '@litebus/core/adapter'
import { partDefaults } from '../../bus-options.ts'
import type { Feature } from '../../feature.ts'
import type { HandlerGroup } from '../../groups.ts'
import {
  retentionChores,
  retentionPart,
  storeLoop,
  type RetentionLoop,
} from '../../lifecycle/retention-part.ts'
import type { BusPlan } from '../../plan.ts'

function retentionOf<TTransaction>(group: HandlerGroup<TTransaction> | undefined) {
  return group?.options.retention ?? partDefaults.retention
}

/** Runs the inbox's retention in a drain. If groups differ in their retention, runs it per group in place of the default group's processor. */
export function createRetention<TTransaction>(
  plan: BusPlan<TTransaction>,
  logger: Logger,
): Feature<TTransaction> {
  const { groups, options, storage } = plan
  const own = groups.filter(
    (group) => group.setsRetention && !isDeepStrictEqual(retentionOf(group), retentionOf(groups[0])),
  )
  const describe = () => longestRetention(plan, own)
  const hasWorkers = !options.sendOnly && options.handlers.length > 0
  const ofInbox = storeLoop(storage.inbox, hasWorkers && { ...partDefaults, ...groups[0]?.options }.retention)
  if (own.length === 0 || options.sendOnly) return { describe, chores: retentionChores([ofInbox]) }
  const ofGroups = groupLoops(plan, own)
  return {
    describe,
    chores: retentionChores(ofGroups ?? [ofInbox]),
    workerOptions: () => (ofGroups ? { retention: false } : {}),
    background() {
      if (ofGroups === undefined)
        logger.warn('the retention of the default group applies to all groups: update the storage package')
      for (const { retention } of ofGroups ?? []) warnOfProlongedRetention(retention, logger)
      return ofGroups && retentionPart('retention', plan, ofGroups)
    },
  }
}

function longestRetention<TTransaction>(
  { groups, options: { relay } }: BusPlan<TTransaction>,
  own: readonly HandlerGroup<TTransaction>[],
): { readonly retentionMs?: number } {
  const ofGroups = own.map(({ options: { retention } }) =>
    retention === false ? { retentionMs: Number.MAX_SAFE_INTEGER } : retention,
  )
  const retentions = [groups[0]?.options.retention, relay?.retention, ...ofGroups].flatMap((retention) =>
    typeof retention === 'object' ? (retention.retentionMs ?? []) : [],
  )
  return retentions.length === 0 ? {} : { retentionMs: Math.max(...retentions) }
}

function groupLoops<TTransaction>(
  plan: BusPlan<TTransaction>,
  own: readonly HandlerGroup<TTransaction>[],
): RetentionLoop[] | undefined {
  const { runGroupRetention } = plan.storage
  if (runGroupRetention === undefined) return undefined
  const policies = [
    { retention: retentionOf(plan.groups[0]), groups: own.map(({ name }) => name), isExcluded: true },
    ...own.map((group) => ({ retention: retentionOf(group), groups: [group.name], isExcluded: false })),
  ]
  for (const { retention } of policies) if (typeof retention === 'object') readRetention(retention)
  return policies.map(({ retention, ...selection }) => {
    let after: string | undefined
    const run = async (request: RetentionRequest): Promise<number> => {
      const { examined, next } = await runGroupRetention(request, { ...selection, after })
      after = next
      return examined
    }
    return { retention, run, chore: JSON.stringify(selection) }
  })
}
