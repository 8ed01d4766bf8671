import { receiverTopic, type ReplayFilter, type SurveyedMessages } from '@litebus/core/adapter'
import { streamTopic } from '@litebus/core/internal'
import type { Row } from './row.ts'

/** What a replay does with a row; undefined if it does not even count it. `ofKey` are the rows with its ordering key. */
export function verdictOf(
  row: Row,
  filter: ReplayFilter,
  ofKey: readonly Row[] = [],
): SurveyedMessages['verdict'] | undefined {
  if (!isInRange(row, filter)) return undefined
  const hasContract = filter.contracts?.includes(row.message.contractName) ?? true
  if (row.payload !== 'stored') return hasContract ? 'deleted' : undefined
  if (!hasContract || !hasTopic(row, filter)) return 'unselected'
  const rivals = filter.newestOnly?.filter((set) => set.includes(row.message.contractName)).flat() ?? []
  const isSuperseded =
    rivals.length > 0 &&
    ofKey.some((later) => rivals.includes(later.message.contractName) && replaces(later, row, filter))
  return isSuperseded ? 'superseded' : 'retained'
}

/** False for the inbox row of a timer, and for one that was forwarded or kept. */
export function isFirstRow({ message }: Row): boolean {
  return (message.topic ?? message.originalId) === undefined
}

function isInRange(
  { message, createdAt }: Row,
  { ids, orderingKeys, tenants, from, before }: ReplayFilter,
): boolean {
  return (
    (ids?.some((id) => id === message.id || id === message.sourceId) ?? true) &&
    (orderingKeys?.some((key) => key === message.orderingKey) ?? true) &&
    (tenants?.includes(message.tenantId ?? '') ?? true) &&
    createdAt >= (from?.getTime() ?? -Infinity) &&
    createdAt < (before?.getTime() ?? Infinity)
  )
}

function hasTopic(
  { message: { topic = '' } }: Row,
  { streams, to, contracts, ids, group }: ReplayFilter,
): boolean {
  if (streams !== undefined) return streams.some((stream) => topic === streamTopic + stream)
  if (topic.startsWith(streamTopic)) return true
  return to === undefined ? (contracts ?? ids ?? group) !== undefined : topic === receiverTopic + to
}

/** A dead letter of the outbox may never be published. In the inbox, a later row may be a copy of this or an older message. */
function replaces(later: Row, { message, sequence }: Row, { group }: ReplayFilter): boolean {
  const { id, sourceId = id, tenantId, orderingKey, replayId } = later.message
  if (later.sequence <= sequence || orderingKey === undefined || tenantId !== message.tenantId) return false
  if (group === undefined) return later.place !== 'dead'
  return (
    sourceId !== (message.sourceId ?? message.id) &&
    isFirstRow(later) &&
    (later.message.group === message.group || replayId === undefined)
  )
}
