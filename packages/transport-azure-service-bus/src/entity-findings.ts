import type { QueueProperties, TopicProperties } from '@azure/service-bus'
import { unsafeResource, type Finding, type TopologyResource } from '@litebus/core/adapter'

/** The properties of a queue, topic or subscription. */
export type Properties = Partial<QueueProperties & TopicProperties>

/** The service writes "never" as a duration of 10 675 199 days. */
function isLimited(duration: string | undefined): boolean {
  return duration !== undefined && !/^P\d{4,}D/u.test(duration)
}

/** The settings of an entity that can lose or reorder messages. */
export function entityFindings(entity: TopologyResource, found: Properties): Finding[] {
  const findings: Finding[] = []
  // A partitioned topic cannot have this setting.
  if (entity.kind === 'topic' && found.supportOrdering === false && found.enablePartitioning !== true)
    findings.push(
      unsafeResource(
        entity,
        'does not support ordering, so the events of a key can overtake each other',
        'Enable SupportOrdering (support_ordering in Terraform).',
      ),
    )
  if (found.deadLetteringOnMessageExpiration === false && isLimited(found.defaultMessageTimeToLive))
    findings.push(
      unsafeResource(entity, 'drops messages when they expire', 'Enable DeadLetteringOnMessageExpiration.'),
    )
  return findings
}
