/* Decides which stored messages a replay takes. */
import { failurePrefix } from '../../api/jobs/failure-of.ts'
import { forwardedCopy, lineageOfRow } from '../../api/messages/group-copy.ts'
import type { NewMessage, StoredMessage } from '../../api/messages/new-message.ts'
import { receiverTopic, streamTopic } from '../../api/messages/stream-topic.ts'
import { sagaPrefix } from '../../api/sagas/saga-rules.ts'
import type { ReplayFilter } from '../../ports/operations/replay-store.ts'
import type { SurveyedMessages } from './replay-survey.ts'

/** What a replay needs to know about a stored message. */
export interface ReplayRow {
  /** The message. Its body is not read. */
  readonly message: StoredMessage
  /** Its position in the order in which the messages were stored. */
  readonly sequence: number
  /** When it was stored, in milliseconds since the epoch. */
  readonly createdAt: number
  /** When it ended, if it has. */
  readonly endedAt?: number | undefined
  /** Whether retention or an erasure has deleted its payload. */
  readonly payload: 'stored' | 'deleted'
  /** Where it is. The rules only ask whether that is `dead`, as for a dead letter. */
  readonly place: string
}

/** Whether a replay may copy the messages of a contract to a handler group. The reports on jobs are never copied. */
export function isReplayedToGroups(contractName: string): boolean {
  return ![failurePrefix, sagaPrefix].some((prefix) => contractName.startsWith(prefix))
}

/** The copy that a replay gives to a handler group, or undefined if the message is already of the group's lineage. */
export function replayedCopy(
  message: StoredMessage,
  { group, lineage = group }: { readonly group: string; readonly lineage?: string | undefined },
  replayId: string,
): NewMessage | undefined {
  return lineage === lineageOfRow(message)
    ? undefined
    : { ...forwardedCopy(message, { group, lineage }), replayId }
}

/** The contracts whose later messages replace a message of this contract. */
export function replayRivalsOf(contractName: string, { newestOnly = [] }: ReplayFilter): readonly string[] {
  return newestOnly.filter((set) => set.includes(contractName)).flat()
}

/** What a replay does with a row; undefined if it does not even count it. `ofKey` are the rows with its ordering key. */
export function replayVerdictOf(
  row: ReplayRow,
  filter: ReplayFilter,
  ofKey: readonly ReplayRow[] = [],
): SurveyedMessages['verdict'] | undefined {
  if (!isInRange(row, filter) || !isPlanned(row, filter)) return undefined
  const hasContract = filter.contracts?.includes(row.message.contractName) ?? true
  if (row.payload !== 'stored') return hasContract ? 'deleted' : undefined
  if (!hasContract || !hasTopic(row, filter)) return 'unselected'
  const rivals = replayRivalsOf(row.message.contractName, filter)
  const isSuperseded =
    rivals.length > 0 &&
    ofKey.some((later) => rivals.includes(later.message.contractName) && replaces(later, row, filter))
  return isSuperseded ? 'superseded' : 'retained'
}

/**
 * The inbox rows that are closest to their messages. A replayed row has lost the position of the message, and that of a saga
 * its ordering key. Timers, and rows that were forwarded or kept, never count.
 */
export function closestReplayRows<Row extends ReplayRow>(all: readonly Row[]): readonly Row[] {
  const distance = ({ message }: Row): number =>
    (message.replayId === undefined ? 0 : 2) + (message.hasSagaKey === true ? 1 : 0)
  const nameOf = ({ message: { id, sourceId = id, tenantId, contractName } }: Row): string =>
    JSON.stringify([sourceId, tenantId, contractName])
  const rows = all.filter(({ message }) => (message.topic ?? message.originalId) === undefined)
  const stored = rows.filter(({ payload }) => payload === 'stored').sort((a, b) => distance(a) - distance(b))
  const copies = Map.groupBy(stored, nameOf)
  return rows.filter((row) => distance(row) === 0 || (copies.get(nameOf(row))?.[0] ?? row) === row)
}

function isPlanned({ message, createdAt, endedAt = 0 }: ReplayRow, { plan, group }: ReplayFilter): boolean {
  const publishedAt = group === undefined && message.replayId === undefined ? endedAt : 0
  return plan === undefined || Math.floor(Math.max(createdAt, publishedAt)) <= plan.at.getTime()
}

function isInRange(
  { message, createdAt }: ReplayRow,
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
  { message: { topic = '' } }: ReplayRow,
  { streams, to, contracts, ids, group }: ReplayFilter,
): boolean {
  if (streams !== undefined) return streams.some((stream) => topic === streamTopic + stream)
  if (topic.startsWith(streamTopic)) return true
  return to === undefined ? (contracts ?? ids ?? group) !== undefined : topic === receiverTopic + to
}

/** A dead letter of the outbox may never be published. In the inbox, a later row may be a copy of this or an older message. */
function replaces(later: ReplayRow, { message, sequence }: ReplayRow, { group }: ReplayFilter): boolean {
  const { id, sourceId = id, tenantId, orderingKey, replayId } = later.message
  if (later.sequence <= sequence || orderingKey === undefined || tenantId !== message.tenantId) return false
  if (group === undefined) return later.place !== 'dead'
  return (
    sourceId !== (message.sourceId ?? message.id) &&
    (later.message.group === message.group || replayId === undefined)
  )
}
