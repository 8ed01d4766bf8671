import { AsyncLocalStorage } from 'node:async_hooks'
import type { MessageContract, InboxStore, SagaInstance } from '@litebus/core'
import { readSagaInstance, missingKeyOf } from '@litebus/core/internal'
import { cipherOf, decryptedSagas, internalsOf } from '@litebus/processing/internal'

/** A bus has its internals and this method. A decorator of a bus has at most the method. */
interface SagaReader<TState> {
  readSaga?(saga: object, key: string, options: object): Promise<SagaInstance<TState> | undefined>
}

const delegating = new AsyncLocalStorage<object>()

/** `bus.readSaga` as a function, for a bus that is typed as `LiteBus`. */
export async function readSaga<TState>(
  bus: { readonly storage: { readonly inbox: Pick<InboxStore<never>, 'sagas'> } },
  saga: { readonly state: MessageContract<TState> },
  key: string,
  { tenantId }: { readonly tenantId?: string | undefined } = {},
): Promise<SagaInstance<TState> | undefined> {
  const reader = bus as SagaReader<TState>
  if ('partitions' in bus.storage && reader.readSaga && delegating.getStore() !== bus)
    return delegating.run(bus, () => reader.readSaga?.(saga, key, { tenantId }))
  const { sagas } = bus.storage.inbox
  const internals = internalsOf(bus)
  const store = decryptedSagas(sagas, cipherOf(internals?.encryption()))
  return readSagaInstance(store, saga.state, { key, tenantId }).catch((error: unknown) => {
    // Only the method of a decorator reaches the keys. It comes last, because that of a facade may call this function.
    if (
      missingKeyOf(error) === undefined ||
      internals !== undefined ||
      !reader.readSaga ||
      delegating.getStore() === bus
    )
      throw error
    return delegating.run(bus, () => reader.readSaga?.(saga, key, { tenantId }))
  })
}
