import { createHash } from 'node:crypto'
import { idOfGroupCopy } from '../../util/ids/deterministic-ids.ts'
import type { MessageMetadata, NewMessage, StoredMessage } from './new-message.ts'
import { storeLimits } from './storable.ts'

/** The group of the handlers that do not name a group. Its rows have no `group`. */
export const defaultGroup = 'default'

/** Returns the handler groups that get a copy of each message of a contract. An empty list means the default group. */
export type GroupsOf = (contractName: string) => readonly string[]

/**
 * Makes the row that one handler group gets for a message.
 *
 * The row's id and idempotency key are derived from those of the message and from `lineage`, a name that stays the same
 * when the handler moves to another group. So a repeated message is still recognized as a duplicate after such a move.
 */
export function copyForGroup(message: NewMessage, group: string, lineage: string = group): NewMessage {
  if (lineage === defaultGroup) return group === defaultGroup ? message : { ...message, group, lineage }
  const { id, idempotency, sourceId = id } = message
  const copy = {
    ...message,
    id: idOfGroupCopy(id, lineage),
    group,
    sourceId,
    ...(lineage !== group && { lineage }),
  }
  if (idempotency === undefined) return copy
  return { ...copy, idempotency: { ...idempotency, key: keyOfGroupCopy(idempotency.key, lineage) } }
}

/** The idempotency key of a handler group's row. */
export function keyOfGroupCopy(given: string, lineage: string): string {
  const key = keyPrefixOf(lineage) + given
  return key.length <= storeLimits.keyLength ? key : `group:${createHash('sha256').update(key).digest('hex')}`
}

/**
 * Returns the idempotency key that the sender gave, for display. That is the row's stored key without the prefix of
 * its group. Returns undefined if LiteBus has generated the key, which it does for the message of a timer, and for
 * a delivery that arrived without a key.
 */
export function sendersKeyOf({
  idempotencyKey: stored,
  group = defaultGroup,
}: {
  readonly idempotencyKey?: string | undefined
  readonly group?: string | undefined
}): string | undefined {
  const prefix = keyPrefixOf(group)
  const key = stored?.startsWith(prefix) === true ? stored.slice(prefix.length) : stored
  return /^(?:group:[^:]+:)?(?:ingress:|timer:[0-9a-f-]{36}$)/u.test(key ?? '') ? undefined : key
}

function keyPrefixOf(lineage: string): string {
  return lineage === defaultGroup ? '' : `group:${lineage}:`
}

/** The lineage of a row: the name from which its id was derived. See {@link copyForGroup}. */
export function lineageOfRow({ lineage, group = defaultGroup }: StoredMessage): string {
  return lineage ?? group
}

/** Makes the row that replaces a stored row when its message moves to another group. */
export function forwardedCopy(
  row: StoredMessage,
  { group, lineage = group }: { readonly group: string; readonly lineage?: string },
): NewMessage {
  const { id, originalId = id, sourceId = originalId, idempotencyKey: key } = row
  const from = lineageOfRow(row)
  // Copy `body` explicitly, because it may be a getter that a spread omits.
  const message = { ...row, body: row.body }
  delete message.group
  delete message.lineage
  delete message.originalId
  delete message.hasSagaKey
  delete message.sourceKey
  delete message.idempotencyKey
  // The new row's id and idempotency key are normally derived from its lineage, which is the name of its handler's
  // original group. If the handler has moved to `group` along with the message, both rows have the same lineage, and
  // would get the same id and idempotency key. The old row needs these to detect repeated sends, so the new row gets
  // another id and no idempotency key.
  if (lineage === from)
    return { ...message, id: idOfGroupCopy(id, `>${group}`), group, lineage, originalId, sourceId }
  // The target group may already have its own copy of the message, and the store should then recognize the new row as
  // a duplicate. So derive the new row as a send does, from the id and idempotency key with which the message was
  // sent.
  //
  // First recover the id that the sender used (`messageId`). That depends on the old row's lineage (`from`):
  // - In the default lineage, a message's first row keeps the sender's id, so use that row's id, `originalId`.
  // - In other lineages, use `sourceId`, provided that deriving a row id from it gives `originalId`. Otherwise the
  //   sender's id is unknown, so derive a substitute from `id`.
  let messageId = from === defaultGroup ? originalId : sourceId
  if (from !== defaultGroup && idOfGroupCopy(sourceId, from) !== originalId)
    messageId = idOfGroupCopy(id, from)
  const prefix = keyPrefixOf(from)
  const idempotency = key?.startsWith(prefix) === true && {
    idempotency: { key: key.slice(prefix.length), mode: 'keepFirst' as const },
  }
  const copy = copyForGroup({ ...message, id: messageId, ...idempotency }, group, lineage)
  // If a rerun has created the old row, derive the new id from the `rerunId` too. Otherwise the new row could get the
  // id under which the target group has already handled the message, and would be dropped as a duplicate. With the
  // `rerunId`, it is a duplicate only if the same rerun has already made a row for the target group.
  return row.rerunId === undefined ? copy : rerunCopy(copy, { rerunId: row.rerunId, asNew: false })
}

/**
 * Makes the row with which a rerun handles a succeeded message again. The copy has no idempotency key,
 * because the original row keeps that key, by which a repeated send is still recognized. It has no timer id,
 * because that timer has ended.
 */
export function rerunCopy<T extends MessageMetadata & { readonly id: string }>(
  row: T,
  { rerunId, asNew }: { readonly rerunId: string; readonly asNew: boolean },
): T {
  const { originalId = row.id, sourceId = originalId } = row
  const id = idOfGroupCopy(row.id, `rerun ${rerunId}`)
  const copy = { ...row, id, rerunId, sourceId, originalId: asNew ? id : originalId }
  for (const name of ['idempotencyKey', 'timerId', 'startsWithLease', 'topic', 'replayId'])
    Reflect.deleteProperty(copy, name)
  return copy
}
