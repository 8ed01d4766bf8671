import type { SagaRecord, SagaStore } from '../../ports/saga-store.ts'
import type { Cipher } from './cipher.ts'

/** The key under which a bus has its `encryption`. */
export const busEncryption: unique symbol = Symbol.for('litebus.encryption')

/** Encrypts the bodies of instances. Each save uses the current key, and no instance accepts the body of another. */
export function encryptedSagas<TTransaction>(
  store: SagaStore<TTransaction>,
  cipher: Cipher,
): SagaStore<TTransaction> {
  const decrypted = async (
    record: SagaRecord | undefined,
    wait?: 'brief',
  ): Promise<SagaRecord | undefined> =>
    record?.body === undefined
      ? record
      : { ...record, body: await cipher.decryptBytes(purposeOf(record), record.body, wait) }
  return {
    lock: async (key, transaction) => decrypted(await store.lock(key, transaction), 'brief'),
    read: async (key) => decrypted(await store.read(key)),
    async save(record, ...rest) {
      const key = await cipher.keyFor(record.tenantId, 'brief')
      const body = record.body && key ? Buffer.from(key.encrypt(purposeOf(record), record.body)) : record.body
      return store.save({ ...record, body }, ...rest)
    },
    remove: (...given) => store.remove(...given),
    findUnkeyed: (...given) => store.findUnkeyed(...given),
    findPredecessor: async (...given) => store.findPredecessor?.(...given),
    hasSent: async (...given) => store.hasSent?.(...given) ?? true,
    list: (...given) => store.list(...given),
    prune: (...given) => store.prune(...given),
  }
}

function purposeOf({ id }: SagaRecord): string {
  return `state ${id}`
}
