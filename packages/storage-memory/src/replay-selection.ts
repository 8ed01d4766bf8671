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

/**
 * The inbox rows that are closest to their messages. A replayed row has lost the position of the message, and that of a saga
 * its ordering key. Timers, and rows that were forwarded or kept, never count.
 */
export function closestRows(all: readonly Row[]): readonly Row[] {
  const distance = ({ message }: Row): number =>
    (message.replayId === undefined ? 0 : 2) + (message.hasSagaKey === true ? 1 : 0)
  const nameOf = ({ message: { id, sourceId = id, tenantId, contractName } }: Row): string =>
    JSON.stringify([sourceId, tenantId, contractName])
  const rows = all.filter(({ message }) => (message.topic ?? message.originalId) === undefined)
  const stored = rows.filter(({ payload }) => payload === 'stored').sort((a, b) => distance(a) - distance(b))
  const copies = Map.groupBy(stored, nameOf)
  return rows.filter((row) => distance(row) === 0 || (copies.get(nameOf(row))?.[0] ?? row) === row)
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
    (later.message.group === message.group || replayId === undefined)
  )
}
