/* Turns the body of a stored message into the payload for its handler. */
import { isLiteBusError, type StoredMessage } from '@litebus/core'
import type { WorkflowLifetime } from '@litebus/core/adapter'
import {
  restoreAccepted,
  type Accepted,
  type ContractRegistry,
  type DecodedMessage,
  unplacedMessages,
  unreadableContract,
  type DataKey,
  andThen,
} from '@litebus/core/internal'
import type { Cipher } from '../encryption/cipher.ts'

/** A decoded message. If the message was encrypted, this also has its encryption key and its decrypted body. */
export type DecodedRow = DecodedMessage & {
  readonly key?: DataKey | undefined
  readonly body?: Uint8Array | undefined
}

/**
 * Decrypts and decodes a stored message. The stored message is not changed, because it may still be forwarded to
 * another group in its encrypted form.
 */
export function decodeStored(
  message: StoredMessage,
  contracts: ContractRegistry,
  cipher: Cipher,
): DecodedRow | Promise<DecodedRow> {
  const { contractName: name, contractVersion: version } = message
  // Throws if the contract has no handler here. This check precedes the decryption, so that such a message does
  // not wait for an encryption key that it does not need.
  contracts.resolve(name, version)
  const decrypting =
    name === unreadableContract.name
      ? decryptUnreadable(message, cipher)
      : cipher.decryptMessage(message, 'brief')
  // An unencrypted message normally needs a key too, to encrypt its error text and its result. It needs none in two
  // cases:
  // - This service does not encrypt.
  // - The home partition stores the message only in order to forward it to another partition.
  if (decrypting === undefined && (!cipher.encrypts || name === unplacedMessages.contract))
    return contracts.decodeNow(name, version, message.text ?? message.body)
  return andThen(decrypting, (decrypted) =>
    // Even an unencrypted message needs the current key, to encrypt its error text and its result.
    andThen(decrypted?.key ?? cipher.keyFor(message.tenantId, 'brief'), () =>
      andThen(contracts.decodeNow(name, version, (decrypted ?? message).body), (decoded): DecodedRow => ({
        ...decoded,
        key: decrypted?.key,
        body: decrypted?.body,
      })),
    ),
  )
}

/**
 * Recovers the payload of a workflow's message that no longer passes its schema. An earlier run of the workflow may
 * have stored what the schema returned at that time, and this function rebuilds the payload from that record.
 * Returns undefined if there is no usable record.
 */
export async function decodeAccepted(
  message: StoredMessage,
  contracts: ContractRegistry,
  cipher: Cipher,
  store: Pick<WorkflowLifetime, 'readAccepted'>,
): Promise<DecodedRow | undefined> {
  const { contractName, contractVersion: version } = message
  const contract = contracts.resolve(contractName, version)
  const stored = await store.readAccepted(message.id)
  if (stored?.version !== contract.version) return undefined
  const accepted = JSON.parse(await cipher.decryptText('step', stored.value, 'brief')) as Accepted
  const { key, body } = (await cipher.decryptMessage(message, 'brief')) ?? {}
  const restored = await restoreAccepted(
    contract,
    { version, body: body ?? message.text ?? message.body },
    accepted,
  )
  return restored && { ...restored, contract, key, body }
}

/**
 * Decrypts the body of a `litebus.unreadable` message, which holds a delivery that could not be converted to a
 * message. Returns undefined if the ciphertext fails authentication.
 *
 * That failure is expected if the delivery arrived encrypted. The sender has bound the ciphertext to the name of
 * its own contract, whereas the row has the contract name `litebus.unreadable`. Such a body stays encrypted. It is
 * authenticated later, when a redrive stores it under the sender's contract again.
 */
async function decryptUnreadable(
  message: StoredMessage,
  cipher: Cipher,
): Promise<Awaited<ReturnType<Cipher['decryptMessage']>>> {
  try {
    return await cipher.decryptMessage(message, 'brief')
  } catch (error) {
    if (isLiteBusError(error, 'PAYLOAD_INVALID')) return undefined
    throw error
  }
}
