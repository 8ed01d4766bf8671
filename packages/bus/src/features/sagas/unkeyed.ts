import type { AnySaga } from '@litebus/core'
import type { SagaHost, SagaStore } from '@litebus/core/adapter'
import type { cipherOf } from '@litebus/processing/internal'
import { readKey } from './saga-keys.ts'

const payloadsPerRead = 10
const maxKnownKeys = 10_000

/** Reads the business keys of the messages that were stored without them. One whose key is unreadable may be for any instance. */
export function createUnkeyedSearch(
  saga: Pick<AnySaga, 'keyOf'>,
  storeOf: () => Pick<SagaStore, 'listUnkeyed' | 'readPayloads'>,
  cipher: ReturnType<typeof cipherOf>,
): NonNullable<SagaHost['findUnkeyed']> {
  // All timeouts meet the same backlog.
  const keys = new Map<string, string>()
  return async ({ key }, messageId, transaction) => {
    const store = storeOf()
    const ids = (await store.listUnkeyed(messageId, transaction)).filter(
      (id) => (keys.get(id) ?? key) === key,
    )
    if (keys.size > maxKnownKeys) keys.clear()
    while (ids.length > 0)
      for (const row of await store.readPayloads(ids.splice(0, payloadsPerRead), transaction)) {
        const found = await readKey(saga, row, cipher)
        if (found === undefined || found === key) return row.id
        keys.set(row.id, found)
      }
    return undefined
  }
}
