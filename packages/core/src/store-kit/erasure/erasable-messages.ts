/* Decides which stored messages an erasure selects, and where its trail begins. */
import { isUuid } from '../../util/ids/uuid.ts'
import type { StoredMessage } from '../../api/messages/new-message.ts'
import { unreadableContract } from '../../api/messages/unreadable-contract.ts'
import { failurePrefix } from '../../api/jobs/failure-of.ts'
import { sagaPrefix } from '../../api/sagas/saga-rules.ts'
import { isEncrypted, keyIdsOf } from '../../encryption/envelope.ts'
import type { ErasureSelection, TracedErasure } from '../../ports/operations/erasure.ts'
import { addedIdsOf, isSelected, isSelectedDelivery } from './erasure-rules.ts'

/** A stored message, as far as an erasure examines it. */
interface ErasableMessage {
  /** Of its body, the first line of a report and the header of an encrypted payload are enough. */
  readonly message: StoredMessage
  /** Present if its payload is deleted. It is empty after an erasure. */
  readonly digest?: string | undefined
  /** The encryption keys that it needs, including those of its steps and signals. */
  readonly keyIds: readonly (string | undefined)[]
}

/** Returns the test for the messages that have content which an erasure selects. */
export function erasureMatcher(selection: TracedErasure): (stored: ErasableMessage) => boolean {
  const added = addedIdsOf(selection)
  return ({ message, digest, keyIds }) => {
    const isOfTenant = isSelected({ tenant: selection.tenant }, message)
    if (digest !== undefined) {
      const hasPlainDigest = digest !== '' && !isEncrypted(Buffer.from(digest, 'hex'))
      const hasRemnant = hasPlainDigest || message.trace?.baggage !== undefined
      return isOfTenant && selection.encryptionKey === undefined && hasRemnant
    }
    if (isOfTenant && added.has(message.id)) return true
    if (message.contractName === unreadableContract.name)
      return isSelectedDelivery(selection, { ...message, keyIds: keyIdsOf(message) })
    return (
      isSelected(selection, { ...message, keyIds }) ||
      isSelected(selection, { ...message, orderingKey: reportedKey(message) })
    )
  }
}

/** The report of a failure or a job has the key of the copied message in its first line. */
function reportedKey({ contractName, body }: StoredMessage): string | undefined {
  if (![failurePrefix, sagaPrefix].some((prefix) => contractName.startsWith(prefix))) return undefined
  const line = Buffer.from(body.subarray(0, body.indexOf(0x0a) + 1)).toString()
  const key = /"orderingKey":("(?:[^"\\]|\\.)*")/u.exec(line)?.[1]
  return key && (JSON.parse(key) as string)
}

/** Whether the trail of a selection begins at a message. The topic of a timer's message is its key. */
export function startsTrail(selection: ErasureSelection, message: StoredMessage): boolean {
  return [message.orderingKey, message.topic, message.sourceKey].some((orderingKey) =>
    isSelected(selection, { ...message, orderingKey }),
  )
}

/** The ids that a message adds to a trail. */
export function trailIdsOf({ id, sourceId = '', originalId = '' }: StoredMessage): string[] {
  return [id, sourceId, originalId].filter(isUuid)
}
