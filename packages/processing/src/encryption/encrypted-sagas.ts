import type { SagaRecord, SagaStore, SagaHost } from '@litebus/core/adapter'
import type { Cipher } from './cipher.ts'

type SagaTurnStore = ReturnType<SagaHost['inbox']>['sagas']

/** Reads instances, and decrypts their bodies. */
export function decryptedSagas(store: Pick<SagaStore, 'read'>, cipher: Cipher): Pick<SagaStore, 'read'> {
  return { read: async (key) => decrypted(await store.read(key), cipher) }
}

/** Encrypts the bodies of instances. Each save uses the current key, and no instance accepts the body of another. */
export function encryptedSagas(store: SagaTurnStore, cipher: Cipher): SagaTurnStore {
  return {
    lock: async (key, transaction) => decrypted(await store.lock(key, transaction), cipher, 'brief'),
    async save(record, ...rest) {
      const key = await cipher.keyFor(record.tenantId, 'brief')
      const body = record.body && key ? Buffer.from(key.encrypt(purposeOf(record), record.body)) : record.body
      return store.save({ ...record, body }, ...rest)
    },
    remove: (...given) => store.remove(...given),
    findPredecessor: (...given) => store.findPredecessor(...given),
    hasSent: (...given) => store.hasSent(...given),
  }
}

async function decrypted(
  record: SagaRecord | undefined,
  cipher: Cipher,
  wait?: 'brief',
): Promise<SagaRecord | undefined> {
  return record?.body === undefined
    ? record
    : { ...record, body: await cipher.decryptBytes(purposeOf(record), record.body, wait) }
}

function purposeOf({ id }: SagaRecord): string {
  return `state ${id}`
}
