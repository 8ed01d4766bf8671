import { createHash } from 'node:crypto'
import { idOfGroupCopy } from '../ids/deterministic-ids.ts'
import type { NewMessage } from './new-message.ts'
import { storeLimits } from './storable.ts'

/** The group of handlers that name none. Its rows have no `group`. */
export const defaultGroup = 'default'

/** Returns the handler groups that get a copy of each message of a contract. None means the default group. */
export type GroupsOf = (contractName: string) => readonly string[]

/** The row of one handler group. Its id and idempotency key follow from the message's, so a duplicate stays one. */
export function copyForGroup(message: NewMessage, group: string): NewMessage {
  if (group === defaultGroup) return message
  const { id, idempotency, sourceId = id } = message
  const copy = { ...message, id: idOfGroupCopy(id, group), group, sourceId }
  if (idempotency === undefined) return copy
  const key = `group:${group}:${idempotency.key}`
  const fitting =
    key.length <= storeLimits.keyLength ? key : `group:${createHash('sha256').update(key).digest('hex')}`
  return { ...copy, idempotency: { ...idempotency, key: fitting } }
}
