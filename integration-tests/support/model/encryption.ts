import { createHash } from 'node:crypto'
import type { EncryptionOptions } from '@litebus/core'

/** Every key, from an asynchronous provider. */
export const decryption: EncryptionOptions = {
  keys: (id) => Promise.resolve(createHash('sha256').update(id).digest()),
}

/** Generation 0 only decrypts, as in the first step of an adoption. Later ones have a key for each service and tenant. */
export function encryptionOf(service: string, generation: number): EncryptionOptions {
  if (generation === 0) return decryption
  return {
    ...decryption,
    identityKey: service,
    currentKey: (tenant = '') => `${service}.${tenant}.${String(generation)}`,
  }
}
