import { isLiteBusError, type StoredMessage } from '@litebus/core'
import { unplacedMessages, type ContractRegistry, type DecodedMessage } from '@litebus/core/adapter'
import { andThen, unreadableContract, type Cipher, type DataKey } from '@litebus/core/internal'

/** A decoded message, with its key if it was encrypted. */
export type DecodedRow = DecodedMessage & { readonly key?: DataKey | undefined }

/** Decrypts and decodes a row, which itself stays encrypted: it may yet be forwarded. */
export function decodeStored(
  message: StoredMessage,
  contracts: ContractRegistry,
  cipher: Cipher,
): DecodedRow | Promise<DecodedRow> {
  const { contractName: name, contractVersion: version } = message
  // A message without a handler needs no key.
  contracts.resolve(name, version)
  const decrypting =
    name === unreadableContract.name
      ? decryptUnreadable(message, cipher)
      : cipher.decryptMessage(message, 'brief')
  // A kept delivery is only passed on, also while its tenant has no key.
  if (decrypting === undefined && (!cipher.encrypts || name === unplacedMessages.contract))
    return contracts.decodeNow(name, version, message.text ?? message.body)
  return andThen(decrypting, (decrypted) =>
    // The error text and the result of a clear row need the current key.
    andThen(decrypted?.key ?? cipher.keyFor(message.tenantId, 'brief'), () =>
      andThen(contracts.decodeNow(name, version, (decrypted ?? message).body), (decoded): DecodedRow => ({
        ...decoded,
        key: decrypted?.key,
      })),
    ),
  )
}

/** A delivery that arrived encrypted stays so, and is authenticated once it is stored under its own contract. */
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
