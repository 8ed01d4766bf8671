import type { NewMessage } from '../../api/messages/new-message.ts'
import { propertiesHeader, receivedPrefix } from '../../api/messages/unreadable-contract.ts'
import type { Erasure, ErasureCounts, ErasureSelection } from '../../ports/erasure.ts'
import type { SagaRecord } from '../../ports/saga-store.ts'
import { sagaPrefix } from '../../api/sagas/saga-rules.ts'
import { legacyHeaders, wireHeaders } from '../../transport-kit/wire/header-names.ts'
import { readLenientText } from '../../transport-kit/wire/header-readers.ts'

/** A kind of row with content. */
export type ErasureKind = keyof ErasureCounts

type Address = {
  readonly [Name in 'id' | 'sourceId' | 'tenantId' | 'orderingKey' | 'correlationId']?: string | undefined
}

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
  { id, sourceId = id, correlationId = sourceId, tenantId = '', orderingKey }: Address,
): boolean {
  return (
    (selection.tenant ?? tenantId) === tenantId &&
    (selection.orderingKey ?? orderingKey) === orderingKey &&
    (selection.correlationId ?? correlationId) === correlationId
  )
}

/** The same for the message of a timer. The timeouts of a saga have no content, and end with their instance. */
export function isSelectedTimer(selection: ErasureSelection, message: Omit<NewMessage, 'body'>): boolean {
  return !message.contractName.startsWith(sagaPrefix) && isSelected(selection, message)
}

/** The same for an unreadable delivery, whose address is only in its stored headers. */
export function isSelectedDelivery(
  selection: ErasureSelection,
  { id, sourceId, headers = {} }: Pick<NewMessage, 'id' | 'sourceId' | 'headers'>,
): boolean {
  const received = (name: string): string | undefined => readLenientText(headers, receivedPrefix + name)
  const properties = JSON.parse(headers[propertiesHeader] ?? '{}') as Address
  return isSelected(selection, {
    id,
    sourceId,
    tenantId: received(wireHeaders.tenantId),
    orderingKey: received(wireHeaders.orderingKey) ?? properties.orderingKey,
    correlationId: received(wireHeaders.correlationId) ?? received(legacyHeaders.correlationId),
  })
}

/** An instance after its erasure; undefined if it is not selected. */
export function erasedSaga(
  selection: ErasureSelection,
  record: Omit<SagaRecord, 'body'>,
): { readonly kind: ErasureKind; readonly record: SagaRecord } | undefined {
  const { key: orderingKey, tenantId, status, progress } = record
  const matches = (correlationId: string): boolean =>
    isSelected(selection, { tenantId, orderingKey, correlationId })
  if (![record.correlationId, ...(progress.keptCorrelationIds ?? [])].some(matches)) return undefined
  // Such an instance can still start, and otherwise its timeout deletes it.
  const isWaiting = status === 'waiting'
  return {
    kind: isWaiting || status === 'running' || progress.pendingJobs > 0 ? 'unfinishedSagas' : 'finishedSagas',
    record: {
      ...record,
      status: status === 'running' ? 'aborted' : status,
      body: undefined,
      progress: { steps: progress.steps, timeouts: isWaiting ? progress.timeouts : {}, pendingJobs: 0 },
    },
  }
}
