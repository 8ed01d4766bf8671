import { isDeepStrictEqual } from 'node:util'
import { noTelemetry, type Logger } from '@litebus/core'
import { errorFields, isolateTelemetry, readRetention, runRetentionLoop } from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'
import { partDefaults } from '../../bus-options.ts'
import type { HandlerGroup } from '../../groups.ts'
import type { BusPlan } from '../../plan.ts'

function retentionOf<TTransaction>(group: HandlerGroup<TTransaction> | undefined) {
  return group?.options.retention ?? partDefaults.retention
}

/** The groups that set a `retention` other than that of the default group. */
export function groupsWithOwnRetention<TTransaction>({
  groups,
}: Pick<BusPlan<TTransaction>, 'groups'>): readonly HandlerGroup<TTransaction>[] {
  return groups.filter(
    (group) => group.setsRetention && !isDeepStrictEqual(retentionOf(group), retentionOf(groups[0])),
  )
}

/** If groups differ in their retention, returns the part that runs it in place of the default group's processor. */
export function groupRetentionPart<TTransaction>(
  plan: BusPlan<TTransaction>,
  logger: Logger,
): HostedPart | undefined {
  const { inbox: store } = plan.storage
  const { clock, sendOnly, telemetry = noTelemetry } = plan.options
  const own = groupsWithOwnRetention(plan)
  if (own.length === 0 || sendOnly) return undefined
  const runGroupRetention = store.runGroupRetention?.bind(store)
  if (runGroupRetention === undefined) {
    logger.warn('the retention of the default group applies to all groups: update the storage package')
    return undefined
  }
  const policies = [
    { retention: retentionOf(plan.groups[0]), groups: own.map(({ name }) => name), isExcluded: true },
    ...own.map((group) => ({ retention: retentionOf(group), groups: [group.name], isExcluded: false })),
  ]
  for (const { retention } of policies) if (typeof retention === 'object') readRetention(retention)
  const stopping = new AbortController()
  const follow = ({ retention, ...selection }: (typeof policies)[number]): Promise<void> => {
    let after: string | undefined
    return runRetentionLoop({
      retention,
      store,
      clock,
      telemetry: isolateTelemetry(telemetry),
      signal: stopping.signal,
      random: Math.random,
      warn: () => undefined,
      async run(request) {
        const { examined, next } = await runGroupRetention(request, { ...selection, after })
        after = next
        return examined
      },
      onError(error) {
        if (!stopping.signal.aborted) logger.warn('retention has failed: trying again', errorFields(error))
      },
    })
  }
  return {
    name: 'retention',
    start() {
      for (const policy of policies) void follow(policy)
    },
    stop() {
      stopping.abort()
    },
  }
}
