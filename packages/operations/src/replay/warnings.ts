import type { LiveInstance, ReplayFilter, ReplaySurvey } from '@litebus/core/adapter'

/** What an operator has to know before a replay. */
export function replayWarnings(
  { from, contracts }: ReplayFilter,
  { retained, deleted, recordedSince }: ReplaySurvey,
  instances: readonly LiveInstance[],
): readonly string[] {
  const warnings: string[] = []
  if (deleted !== undefined)
    warnings.push(
      `Retention has deleted ${String(deleted.count)} messages that were stored from ${deleted.firstAt.toISOString()} to ${deleted.lastAt.toISOString()}. They cannot be replayed.${contracts === undefined ? ' The count includes commands and all streams; select contracts to narrow it.' : ''}`,
    )
  if (recordedSince === undefined || from === undefined || from < recordedSince)
    warnings.push(
      `The outbox has no record of published messages${recordedSince === undefined ? '' : ` before ${recordedSince.toISOString()}`}. If there were any, retention has deleted them.`,
    )
  if (retained === undefined) return warnings
  warnings.push(
    `Consumers without an inbox get duplicates. So does an inbox whose dedupRetentionMs does not reach back to ${retained.firstAt.toISOString()}. A message that was purged from an inbox is handled again.`,
  )
  const relays = instances.filter(
    ({ processors, sends }) => processors?.some(({ axis }) => axis === 'outbox') ?? sends.length > 0,
  )
  if (relays.length === 0)
    warnings.push('No running instance reports a relay. Nothing is published until one runs.')
  if (relays.some(({ marksReplays }) => marksReplays !== true))
    warnings.push(
      'An instance runs an earlier release of LiteBus. SQS FIFO and Service Bus drop the messages that it replays within their deduplication window: on these brokers, finish the deployment first.',
    )
  return warnings
}
