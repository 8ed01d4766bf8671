import { createHash } from 'node:crypto'
import type { EncryptionOptions } from '@litebus/core'

const keyOf = (id: string) => Promise.resolve(createHash('sha256').update(id).digest())

/** Every key, from an asynchronous provider. */
export const decryption: EncryptionOptions = { keys: keyOf }

/** Generation 0 only decrypts, as in the first step of an adoption. Later ones have a key for each service and tenant. */
export function encryptionOf(
  service: string,
  generation: number,
  lostKeys: ReadonlySet<string>,
): EncryptionOptions {
  const keys = (id: string) => (lostKeys.has(id) ? Promise.reject(new Error('throttled')) : keyOf(id))
  if (generation === 0) return { keys }
  return {
    keys,
    identityKey: service,
    currentKey: (tenant = '') => `${service}.${tenant}.${String(generation)}`,
  }
}
