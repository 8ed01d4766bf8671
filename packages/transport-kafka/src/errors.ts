import { TopologyMismatchError } from '@litebus/core'
import { withoutSecrets } from '@litebus/core/adapter'
import type { ResolvedKafkaOptions } from './options.ts'

/** Both clients wrap the broker's refusal of a new topic in an error that only says "Topic creation errors". */
export function innerErrorOf(error: unknown): unknown {
  return (error as { readonly errors?: readonly unknown[] } | null | undefined)?.errors?.[0]
}

/** The text of a client or broker error, without credentials. */
export function safeText(error: unknown, options: Pick<ResolvedKafkaOptions, 'clientOptions'>): string {
  const reason = innerErrorOf(error) ?? error
  const text = reason instanceof Error ? reason.message : String(reason)
  const { sasl } = options.clientOptions as { readonly sasl?: Readonly<Record<string, unknown>> }
  const secrets = Object.values(sasl ?? {}).filter((value) => value !== sasl?.['mechanism'])
  return withoutSecrets(
    text === '' ? 'no reason given' : text,
    secrets.filter((value) => typeof value === 'string'),
  )
}

/** Why a membership has ended or could not begin, with the remedy where the broker's text has none. */
export function membershipFault(
  error: unknown,
  options: Pick<ResolvedKafkaOptions, 'clientOptions'>,
): string {
  const text = safeText(error, options)
  return /inconsistent group protocol|supported protocols are incompatible/iu.test(text)
    ? `${text}; KafkaJS and Confluent's client cannot share a group, nor can different assignors: stop its other members first`
    : text
}

/** The topic does not exist. */
export function missingTopic(topic: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a topic named ${topic}, found none; create it before it is used (topics are not created by clients here)`,
  )
}

/** Records between the committed offset and the log are gone. */
export function offsetOutOfRange(where: {
  readonly topic: string
  readonly group: string
  readonly partition: number
  readonly expected: bigint
  readonly first: bigint
  readonly end: bigint
}): TopologyMismatchError {
  const { topic, group, partition, expected, first, end } = where
  return new TopologyMismatchError(
    `expected partition ${String(partition)} of ${topic} to hold offset ${String(expected)}, ` +
      `where group ${group} resumes, found ${String(first)} to ${String(end)}: ` +
      'records were deleted before they were handled, or the topic was recreated; ' +
      `set the offsets of the group, or onOffsetOutOfRange: 'earliest' to continue with the remaining records`,
  )
}

/** The group has members that consume other topics. */
export function sharedGroup(
  { group, topic }: { readonly group: string; readonly topic: string },
  others: readonly string[],
): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected every member of group ${group} to consume ${topic}, found members that consume ${others.join(', ')}: ` +
      'each would be given partitions of the other topics, which would then go unread; use a groupId for each topic, ' +
      'such as groupId: (topic) => `billing-${topic}`',
  )
}
