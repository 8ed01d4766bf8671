import { defaultGroup } from '../../api/messages/group-copy.ts'
import type { Axis } from '../../api/messages/message-state.ts'
import { receiverTopic, streamTopic } from '../../api/messages/stream-topic.ts'
import { definedOptions } from '../../util/options/defined-options.ts'
import type { MessageRecord } from '../../ports/operations/message-query.ts'
import type { MessageSummary } from '../../ports/operations/message-summary.ts'

/** A record without its payload and headers. `bytes` is the size of the body, which need not be loaded. */
export function summaryOf(axis: Axis, record: MessageRecord, bytes: number): MessageSummary {
  const { message, state, attempts, dueAt, endedAt, failures } = record
  const topicAfter = (prefix: string): string | undefined =>
    axis === 'outbox' && message.topic?.startsWith(prefix) === true
      ? message.topic.slice(prefix.length)
      : undefined
  return definedOptions<MessageSummary>({
    axis,
    id: message.id,
    contractName: message.contractName,
    contractVersion: message.contractVersion,
    group: message.group ?? defaultGroup,
    receiver: topicAfter(receiverTopic),
    stream: topicAfter(streamTopic),
    tenantId: message.tenantId,
    orderingKey: message.orderingKey,
    priority: message.priority,
    limitKey: message.limitKey,
    correlationId: message.correlationId,
    causationId: message.causationId,
    sourceId: message.sourceId,
    rerunId: message.rerunId,
    idempotencyKey: message.idempotencyKey,
    state,
    attempts,
    createdAt: message.createdAt,
    dueAt,
    endedAt,
    failures,
    bytes: record.payload === 'stored' ? bytes : undefined,
  })
}
