import {
  createCipheriv,
  createDecipheriv,
  createHmac,
  createSecretKey,
  randomBytes,
  type KeyObject,
} from 'node:crypto'
import { PayloadError, StoreUnavailableError } from '../api/errors/errors.ts'
import { isLiteBusError } from '../api/errors/litebus-error.ts'
import type { EncryptionKey } from './encryption-options.ts'
import { asciiOf, envelopePrefix, maxHeaderBytes, type Content } from './envelope.ts'

const nonceBytes = 12
const tagBytes = 16
/** Characters of the value that tells keys apart. */
export const checkLength = 8
/** Characters of {@link DataKey.digest}. */
export const digestLength = 30

/** One key, with a subkey for each use. Its fields are private, so that no logger can print them. */
export class DataKey {
  /** Its id in `encryption.keys`. */
  readonly id: string
  readonly #cipherKey: KeyObject
  readonly #digestKey: KeyObject
  readonly #substituteKey: KeyObject
  readonly #check: string

  constructor(id: string, key: EncryptionKey) {
    const bytes = typeof key === 'string' ? Buffer.from(key, 'base64') : key
    const derive = (use: string): Buffer =>
      createHmac('sha256', bytes)
        .update(envelopePrefix + use)
        .digest()
    this.id = id
    this.#cipherKey = createSecretKey(derive('cipher'))
    this.#digestKey = createSecretKey(derive('digest'))
    this.#substituteKey = createSecretKey(derive('substitute'))
    this.#check = derive('check').toString('base64url').slice(0, checkLength)
  }

  /** A digest that only holders of the key can compute. Equal content differs between scopes. */
  digest(scope: string, content: Content): string {
    const mac = createHmac('sha256', this.#digestKey).update(`${scope}~`).update(content).digest('base64url')
    return (this.#check + mac).slice(0, digestLength)
  }

  /** Derives a key that takes the place of a lost one. Its envelopes name that key, and so wait for it. */
  substituteFor(id: string): DataKey {
    return new DataKey(id, createHmac('sha256', this.#substituteKey).update(id).digest())
  }

  /** Whether an envelope has the check value of this key. */
  matches(envelope: Content): boolean {
    return asciiOf(envelope, maxHeaderBytes + checkLength).split('~')[3] === this.#check
  }

  /** Returns an envelope that can be decrypted only for the same purpose. */
  encrypt(purpose: string, content: Content, digest = ''): string {
    const header = `${envelopePrefix}${digest}~${this.id}~${this.#check}~`
    const nonce = randomBytes(nonceBytes)
    const cipher = createCipheriv('aes-256-gcm', this.#cipherKey, nonce).setAAD(Buffer.from(header + purpose))
    const data = Buffer.concat([nonce, cipher.update(content), cipher.final(), cipher.getAuthTag()])
    return header + data.toString('base64url')
  }

  /**
   * Returns the content of an envelope.
   *
   * @throws PayloadError if the envelope was altered.
   * @throws StoreUnavailableError if it needs another key of this id: a wrong setting must not dead-letter a backlog.
   */
  decrypt(purpose: string, envelope: Content): Buffer {
    const [, digest = '', , check, encoded, surplus] = asciiOf(envelope).split('~', 6)
    if (check?.length !== checkLength || encoded === undefined || surplus !== undefined) throw altered()
    const data = Buffer.from(encoded, 'base64url')
    let content: Buffer
    try {
      const nonce = data.subarray(0, nonceBytes)
      const decipher = createDecipheriv('aes-256-gcm', this.#cipherKey, nonce, { authTagLength: tagBytes })
      decipher.setAAD(Buffer.from(`${envelopePrefix}${digest}~${this.id}~${this.#check}~${purpose}`))
      content = decipher.setAuthTag(data.subarray(-tagBytes)).update(data.subarray(nonceBytes, -tagBytes))
      decipher.final()
    } catch {
      throw check === this.#check ? altered() : keyUnavailable(this.id, 'another key has its id')
    }
    if (check !== this.#check) throw altered()
    return content
  }
}

/** The error for an envelope that fails authentication. */
export function altered(): Error {
  return new PayloadError(
    'The encrypted content was altered, or belongs to another contract; purge the message and send it again',
    { deliveryFault: { part: 'body', expected: 'an unaltered encrypted body' } },
  )
}

/** To callers, a missing key is an outage: nothing was written, and a later call may succeed. */
export function keyUnavailable(keyId: string, reason: string, cause?: unknown): Error {
  const text = `The encryption key ${keyId} is unavailable: ${reason}. Make it available in encryption.keys`
  return Object.assign(new StoreUnavailableError(text, { cause }), { keyId })
}

/** The key that an error of `keyUnavailable` names. */
export function missingKeyOf(error: unknown): string | undefined {
  return isLiteBusError(error, 'STORE_UNAVAILABLE') ? (error as { readonly keyId?: string }).keyId : undefined
}

/** Whether the store itself is unavailable, which unlike a missing key affects all messages. */
export function isStoreOutage(error: unknown): boolean {
  return isLiteBusError(error, 'STORE_UNAVAILABLE') && missingKeyOf(error) === undefined
}
