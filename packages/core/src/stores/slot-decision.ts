import type { NewMessage } from '../messages/new-message.ts'
import type { StoredReceipt } from '../ports/message-store.ts'

/** A stored message that an id or a key of a new one points at. */
export interface KnownMessage {
  /** What the store remembers of it. */
  readonly receipt: StoredReceipt
  /** Its idempotency key. */
  readonly idempotencyKey?: string
  /** Whether its body is the body of the new message; only asked where the ids are equal. */
  readonly sameBody: boolean
  /** Whether it has another topic than the new message. @defaultValue false, also once the topic is deleted */
  readonly otherTopic?: boolean
}

/** What becomes of one slot of an append. */
export type SlotDecision =
  | { readonly kind: 'insert' }
  | { readonly kind: 'existing'; readonly receipt: StoredReceipt }
  | { readonly kind: 'conflict'; readonly on: 'key' | 'id' }

/**
 * Decides one slot from what its id and its key point at. The same logical write is `existing`; everything that
 * would map one message onto another is a conflict: an id and a key of different rows, the id of another body,
 * topic, contract, tenant or key, the key of another contract, and under `strict` anything that is taken. Versions of a contract
 * are one: a handler that is run again after an update sends the same message under the new version. Where the id names
 * the send, the body that was stored first stands.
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
    return byKey.receipt.contractName === message.contractName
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
