import { createHash } from 'node:crypto'
import { idOfGroupCopy } from '../../util/ids/deterministic-ids.ts'
import type { MessageMetadata, NewMessage, StoredMessage } from './new-message.ts'
import { storeLimits } from './storable.ts'

/** The group of handlers that name none. Its rows have no `group`. */
export const defaultGroup = 'default'

/** Returns the handler groups that get a copy of each message of a contract. None means the default group. */
export type GroupsOf = (contractName: string) => readonly string[]

/**
 * The row of one handler group. Its id and idempotency key follow from the message's and from the lineage, so a duplicate
 * stays one, also after the handler has moved to another group.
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
 * The idempotency key of a row for display, without the prefix of its group. Undefined if LiteBus has generated the key, as it
 * does for a timer and for a delivery that had none.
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

/** The name from which the id of a row was derived. */
export function lineageOfRow({ lineage, group = defaultGroup }: StoredMessage): string {
  return lineage ?? group
}

/** The row that takes the place of a stored one in another group. */
export function forwardedCopy(
  row: StoredMessage,
  { group, lineage = group }: { readonly group: string; readonly lineage?: string },
): NewMessage {
  const { id, originalId = id, sourceId = originalId, idempotencyKey: key } = row
  const from = lineageOfRow(row)
  // The body may be a getter.
  const message = { ...row, body: row.body }
  delete message.group
  delete message.lineage
  delete message.originalId
  delete message.hasSagaKey
  delete message.sourceKey
  delete message.idempotencyKey
  // The stored row keeps its id and key, and so continues to absorb duplicates.
  if (lineage === from)
    return { ...message, id: idOfGroupCopy(id, `>${group}`), group, lineage, originalId, sourceId }
  // The target may have its own copy already, so this restores the message's id and key as far as the row shows them.
  let messageId = from === defaultGroup ? originalId : sourceId
  if (from !== defaultGroup && idOfGroupCopy(sourceId, from) !== originalId)
    messageId = idOfGroupCopy(id, from)
  const prefix = keyPrefixOf(from)
  const idempotency = key?.startsWith(prefix) === true && { idempotency: { key: key.slice(prefix.length) } }
  const copy = copyForGroup({ ...message, id: messageId, ...idempotency }, group, lineage)
  // A rerun is a duplicate only of the target's copy in the same rerun.
  return row.rerunId === undefined ? copy : rerunCopy(copy, { rerunId: row.rerunId, asNew: false })
}

/** The row that runs a succeeded one again. That one continues to absorb duplicates, and its timer has ended. */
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
