import { ArgumentError, type EncryptionOptions, type MessageContract, type MessageStore } from '@litebus/core'
import { createContractRegistry, isStorableText } from '@litebus/core/adapter'
import { busEncryption, cipherOf, encryptedSagas } from '@litebus/core/internal'

/** A started instance. */
export interface SagaInstance<TState> {
  /** `aborted`: an operator has ended it. */
  readonly status: 'running' | 'completed' | 'aborted'
  /** Its committed state, upcast and validated. */
  readonly state: TState
  /** The names of its pending timeouts. */
  readonly timeouts: readonly string[]
  /** Jobs whose report it has not handled. */
  readonly pendingJobs: number
}

/**
 * Reads an instance through any bus of its service. Returns undefined before its start, and once its state is deleted.
 *
 * @throws PayloadError if the contract refuses the state, and MessageContractNotRegisteredError if that is newer.
 */
export async function readSaga<TState>(
  bus: { readonly storage: { readonly inbox: Pick<MessageStore<never>, 'sagas'> } },
  { state: contract }: { readonly state: MessageContract<TState> },
  key: string,
  { tenantId }: { readonly tenantId?: string | undefined } = {},
): Promise<SagaInstance<TState> | undefined> {
  if (typeof key !== 'string')
    throw new ArgumentError(`expected the key of an instance as text, found ${typeof key}`)
  if (!isStorableText(key)) return undefined
  const { sagas } = bus.storage.inbox
  const cipher = cipherOf((bus as { readonly [busEncryption]?: EncryptionOptions })[busEncryption])
  const record = sagas && (await encryptedSagas(sagas, cipher).read({ saga: contract.name, key, tenantId }))
  if (record?.body === undefined || record.status === 'waiting') return undefined
  const { status, version, body, progress } = record
  const { message } = await createContractRegistry([contract]).decode(contract.name, version, body)
  const timeouts = status === 'running' ? Object.keys(progress.timeouts) : []
  return { status, state: message as TState, timeouts, pendingJobs: progress.pendingJobs }
}
