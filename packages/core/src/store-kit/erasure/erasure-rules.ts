import type { NewMessage } from '../../api/messages/new-message.ts'
import { propertiesHeader, receivedPrefix } from '../../api/messages/unreadable-contract.ts'
import type {
  Erasure,
  ErasureCounts,
  ErasureSelection,
  TracedErasure,
} from '../../ports/operations/erasure.ts'
import type { SagaRecord } from '../../ports/features/saga-store.ts'
import { businessKeyOf, sagaPrefix } from '../../api/sagas/saga-rules.ts'
import { legacyHeaders, wireHeaders } from '../../transport-kit/wire/header-names.ts'
import { readLenientText } from '../../transport-kit/wire/header-readers.ts'

/** A kind of row with content. */
export type ErasureKind = keyof ErasureCounts

type Address = {
  readonly [Name in 'id' | 'sourceId' | 'tenantId' | 'orderingKey' | 'correlationId']?: string | undefined
} & Encrypted

interface Encrypted {
  /** The encryption keys that the content needs. */
  readonly keyIds?: readonly (string | null | undefined)[]
}

/** An instance with this many steps may have dropped its first one. */
const keptSteps = 20

/** Whether an erasure changes the selected rows of a kind. */
export function erases({ cancelUnfinished = false }: Erasure, kind: ErasureKind): boolean {
  return cancelUnfinished || !['unfinishedMessages', 'timers', 'unfinishedSagas'].includes(kind)
}

/** Adds one row for each of `kinds`. */
export function countKinds(kinds: readonly ErasureKind[], before: ErasureCounts = {}): ErasureCounts {
  const counts = { ...before }
  for (const kind of kinds) counts[kind] = (counts[kind] ?? 0) + 1
  return counts
}

/** Whether a message matches. The first of a chain has no correlation id: its id is that of its follow-ups. */
export function isSelected(
  selection: ErasureSelection,
  { id, sourceId = id, correlationId = sourceId, tenantId = '', orderingKey, keyIds = [] }: Address,
): boolean {
  return (
    (selection.tenant ?? tenantId) === tenantId &&
    (selection.orderingKey ?? orderingKey) === orderingKey &&
    (selection.correlationId ?? correlationId) === correlationId &&
    (selection.ids?.some((one) => one === id || one === sourceId) ?? true) &&
    (selection.encryptionKey === undefined || keyIds.includes(selection.encryptionKey))
  )
}

function isOnTrail(
  { followUps, trail, tenant }: TracedErasure,
  tenantId: string,
  links: readonly (string | undefined)[],
): boolean {
  return followUps === true && (tenant ?? tenantId) === tenantId && links.some((id = '') => trail?.has(id))
}

/**
 * The same for the message of a timer, whose topic is its key. The timeouts of a saga have no content, and end with their
 * instance. They can, however, need an older encryption key than its state.
 */
export function isSelectedTimer(
  selection: TracedErasure,
  message: Omit<NewMessage, 'body'> & Encrypted,
): boolean {
  const { topic, contractName, tenantId = '', causationId, correlationId } = message
  return (
    (selection.encryptionKey !== undefined || !contractName.startsWith(sagaPrefix)) &&
    (isSelected(selection, message) ||
      isOnTrail(selection, tenantId, [causationId, correlationId]) ||
      (selection.followUps === true && isSelected(selection, { ...message, orderingKey: topic })))
  )
}

/** The same for an unreadable delivery, whose address is only in its stored headers. */
export function isSelectedDelivery(
  selection: ErasureSelection,
  { id, sourceId, headers = {}, keyIds = [] }: Pick<NewMessage, 'id' | 'sourceId' | 'headers'> & Encrypted,
): boolean {
  const received = (name: string): string | undefined => readLenientText(headers, receivedPrefix + name)
  const properties = JSON.parse(headers[propertiesHeader] ?? '{}') as Address
  return isSelected(selection, {
    id,
    sourceId,
    keyIds,
    tenantId: received(wireHeaders.tenantId),
    orderingKey: received(wireHeaders.orderingKey) ?? properties.orderingKey,
    correlationId: received(wireHeaders.correlationId) ?? received(legacyHeaders.correlationId),
  })
}

/** Earlier releases record only the latest steps. */
function originsOf({
  status,
  progress: { steps, originIds },
}: Omit<SagaRecord, 'body'>): readonly (string | undefined)[] {
  if (status === 'waiting') return [...(originIds ?? []), ...steps.map(({ messageId }) => messageId)]
  const start = steps.length < keptSteps ? steps.find(({ name }) => !name.endsWith(' (kept)')) : undefined
  return originIds ?? [start?.messageId]
}

/** An instance after its erasure; undefined if it is not selected. `keyId` is the encryption key of its body. */
export function erasedSaga(
  selection: TracedErasure,
  record: Omit<SagaRecord, 'body'>,
  keyId?: string | null,
): { readonly kind: Exclude<ErasureKind, 'copiedResults'>; readonly record: SagaRecord } | undefined {
  const { tenantId = '', status, progress } = record
  const orderingKey = selection.orderingKey === record.key ? record.key : businessKeyOf(record)
  const { steps, keptKeys = [], keptCorrelationIds = [] } = progress
  const chains = [record.correlationId, ...keptCorrelationIds]
  const matches = (correlationId: string): boolean =>
    isSelected(selection, { tenantId, orderingKey, correlationId, keyIds: [keyId, ...keptKeys] })
  if (!chains.some(matches) && !isOnTrail(selection, tenantId, [...chains, ...originsOf(record)]))
    return undefined
  // Such an instance can still start, and otherwise its timeout deletes it.
  const isWaiting = status === 'waiting'
  // The request of an instance that has lost its encryption key has to be repeated.
  const isKeyFree = progress.isKeyFree ?? (status === 'running' && selection.encryptionKey !== undefined)
  return {
    kind: isWaiting || status === 'running' || progress.pendingJobs > 0 ? 'unfinishedSagas' : 'finishedSagas',
    record: {
      ...record,
      status: status === 'running' ? 'aborted' : status,
      body: undefined,
      progress: {
        steps,
        timeouts: isWaiting ? progress.timeouts : {},
        pendingJobs: 0,
        ...(isKeyFree && { isKeyFree }),
      },
    },
  }
}

/** The messages that an erasure selects besides those that match it. */
export function addedIdsOf({ followUps, trail, children }: TracedErasure): ReadonlySet<string> {
  return new Set([...((followUps === true ? trail : undefined) ?? []), ...(children ?? [])])
}
