import type { EncryptionOptions, MessageContract, MessageStore, SagaInstance } from '@litebus/core'
import { readSagaInstance } from '@litebus/core/adapter'
import { busEncryption, cipherOf, encryptedSagas } from '@litebus/core/internal'

/** A bus has the symbol, the method or both, depending on its version. A decorator of one has at most the method. */
interface SagaReader<TState> {
  readonly [busEncryption]?: EncryptionOptions
  readSaga?(saga: object, key: string, options: object): Promise<SagaInstance<TState> | undefined>
}

/** `bus.readSaga` as a function, for a bus that is typed as `LiteBus` or comes from an earlier version. */
export async function readSaga<TState>(
  bus: { readonly storage: { readonly inbox: Pick<MessageStore<never>, 'sagas'> } },
  saga: { readonly state: MessageContract<TState> },
  key: string,
  { tenantId }: { readonly tenantId?: string | undefined } = {},
): Promise<SagaInstance<TState> | undefined> {
  const reader = bus as SagaReader<TState>
  if (reader.readSaga && !(busEncryption in reader)) return reader.readSaga(saga, key, { tenantId })
  const { sagas } = bus.storage.inbox
  const store = sagas && encryptedSagas(sagas, cipherOf(reader[busEncryption]))
  return readSagaInstance(store, saga.state, { key, tenantId })
}
