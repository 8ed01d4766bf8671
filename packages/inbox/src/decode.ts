/* Turns the body of a stored message into the payload for its handler. */
import { isLiteBusError, type StoredMessage } from '@litebus/core'
import {
  unplacedMessages,
  type ContractRegistry,
  type DecodedMessage,
  type LeasedEnvelope,
  type RegisteredHandler,
  type WorkflowLifetime,
} from '@litebus/core/adapter'
import {
  andThen,
  restoreAccepted,
  unreadableContract,
  type Accepted,
  type Cipher,
  type DataKey,
} from '@litebus/core/internal'
import type { DispatchContext } from '@litebus/processing'

/** A decoded message. If it was encrypted, this also has its key and its body in clear text. */
export type DecodedRow = DecodedMessage & {
  readonly key?: DataKey | undefined
  readonly body?: Uint8Array | undefined
}

/** A message that is about to reach its handler. */
export interface HandlerCall<TTransaction> {
  readonly handler: RegisteredHandler<TTransaction>
  readonly envelope: LeasedEnvelope
  readonly row: DecodedRow
  readonly dispatch: DispatchContext
}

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
        body: decrypted?.body,
      })),
    ),
  )
}

/** The payload that a workflow has accepted, for a row that the schema refuses now. Undefined if none is stored. */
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
