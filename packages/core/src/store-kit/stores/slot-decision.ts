import { IdempotencyConflictError, type ConflictingSlot } from '../../api/errors/slot-errors.ts'
import type { NewMessage } from '../../api/messages/new-message.ts'
import type { StoredReceipt } from '../../ports/queue/message-store.ts'

/** A stored message with the same id or idempotency key as a new one. */
export interface KnownMessage {
  /** Its stored receipt. */
  readonly receipt: StoredReceipt
  /** Its idempotency key. */
  readonly idempotencyKey?: string
  /** Whether the new message has the same payload, as `repeatsPayload` tells. */
  readonly sameBody: boolean
  /** Whether it has another topic than the new message. @defaultValue false, also once the topic is deleted */
  readonly otherTopic?: boolean
}

/** The decision for one message of an append. */
type SlotDecision =
  | { readonly kind: 'insert' }
  | { readonly kind: 'existing'; readonly receipt: StoredReceipt }
  | { readonly kind: 'conflict'; readonly on: 'key' | 'id' }

/**
 * Decides how to append one message, given the stored messages with its id and its key. A repeat of the same logical
 * write is `existing`. Anything that would confuse two messages is a conflict: id and key match different rows; the id
 * matches a row with another body, topic, contract, tenant or key; the key matches a row of another contract or topic,
 * or, except under `keepFirst`, with another body; or, under `strict`, either matches at all. Contract versions are not compared: a handler that runs again after an update sends
 * the same message under the new version. With `idNamesSend`, the body that was stored first is kept.
 */
export function decideSlot(
  message: NewMessage,
  byId: KnownMessage | undefined,
  byKey: KnownMessage | undefined,
): SlotDecision {
  if (byId === undefined && byKey === undefined) return { kind: 'insert' }
  if (message.idempotency?.mode === 'strict') {
    return { kind: 'conflict', on: byKey === undefined ? 'id' : 'key' }
  }
  if (byId === undefined) {
    if (byKey === undefined) return { kind: 'insert' }
    const isRepeat = byKey.sameBody || message.idempotency?.mode === 'keepFirst'
    return isRepeat && byKey.receipt.contractName === message.contractName && byKey.otherTopic !== true
      ? { kind: 'existing', receipt: byKey.receipt }
      : { kind: 'conflict', on: 'key' }
  }
  if (byId.receipt.contractName !== message.contractName) return { kind: 'conflict', on: 'id' }
  const isSameSend = (byId.sameBody && byId.otherTopic !== true) || message.idNamesSend === true
  if (!isSameSend || (byId.receipt.tenantId ?? '') !== (message.tenantId ?? '')) {
    return { kind: 'conflict', on: 'id' }
  }
  if (message.idempotency !== undefined && byId.idempotencyKey !== message.idempotency.key) {
    return { kind: 'conflict', on: 'key' }
  }
  return { kind: 'existing', receipt: byId.receipt }
}

/** The error for the messages of an append that `decideSlot` has found to conflict. */
export function conflictError(
  conflicts: readonly ConflictingSlot[],
  total: number,
): IdempotencyConflictError {
  const remedy = conflicts.some(({ on }) => on === 'key')
    ? " Use a new key for a new message. If the payloads of repeats differ, as by a timestamp, set idempotency.mode, or idempotencyMode in SQL, to 'keepFirst'."
    : ''
  return new IdempotencyConflictError(
    `${String(conflicts.length)} of ${String(total)} messages have an id or a key that is taken, for example by a message with another body, contract or topic; nothing was written.${remedy}`,
    conflicts,
  )
}
