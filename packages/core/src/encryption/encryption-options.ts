import { optional, type DefaultedRule, type OptionShape } from '../util/options/option-rules.ts'
import { optionFaults, rangeFaults } from '../util/options/read-options.ts'
import { keyIdPattern } from './envelope.ts'

/** 32 random bytes, or their Base64 text. */
export type EncryptionKey = Uint8Array | string

/** Encrypts payloads, results and error texts with AES-256-GCM. */
export interface EncryptionOptions {
  /**
   * The keys by id, or a function that fetches one and returns undefined for an unknown id. Its answers are cached. An id
   * has 1 to 128 letters, digits and `_.:@-`, and always names the same bytes.
   */
  readonly keys:
    | Readonly<Record<string, EncryptionKey | undefined>>
    | ((keyId: string, signal: AbortSignal) => EncryptionKey | undefined | Promise<EncryptionKey | undefined>)
  /** Id of the key for new messages, or a function that names it for a tenant. @defaultValue none: only decrypts */
  readonly currentKey?: string | ((tenantId: string | undefined) => string)
  /**
   * The id of the key with which LiteBus recognizes a repeated message. Required with `currentKey`. Keep it unchanged
   * when you rotate `currentKey`.
   */
  readonly identityKey?: string
  /** Dead-letters deliveries in clear text, unless their contract has `clearOnBroker`. @defaultValue false */
  readonly requireEncrypted?: boolean
  /**
   * How long a fetched key stays in use if it cannot be refreshed, in milliseconds; at least 1000.
   * @defaultValue no limit
   */
  readonly maxKeyAgeMs?: number
}

const shape: OptionShape<EncryptionOptions> = {
  keys: 'any?',
  currentKey: 'any?',
  identityKey: 'text?',
  requireEncrypted: 'boolean?',
  maxKeyAgeMs: optional.duration(undefined, { min: 1000 }),
}

/** Marks options that have become a `Cipher`, so that the parts of a bus share its keys. */
export const cipherBrand: unique symbol = Symbol.for('litebus.cipher')

/** The rule of the option `encryption`. */
export const encryptionRule: DefaultedRule = optional.checked(
  optional.kind('object?', undefined),
  (checks, _name, given: EncryptionOptions) => {
    if (!(cipherBrand in given)) checks.faults.push(...faultsOf(given))
  },
)

function faultsOf(given: EncryptionOptions): readonly string[] {
  const misnamed = optionFaults('encryption.', given, { shape })
  if (misnamed.length > 0) return misnamed
  const { keys, currentKey, identityKey } = given
  if (typeof keys !== 'function' && Object.prototype.toString.call(keys) !== '[object Object]')
    return ['expected encryption.keys to be an object with keys by id, or a function, found another value']
  const faults =
    typeof keys === 'function'
      ? []
      : Object.entries(keys).map(([id, key]) => keyIdFault('keys', id) ?? keyFault(id, key))
  faults.push(...rangeFaults('encryption.', given, shape))
  // An unset environment variable must not switch encryption off.
  if (!('currentKey' in given)) return faults.filter((fault) => fault !== undefined)
  const named = { identityKey, ...(typeof currentKey !== 'function' && { currentKey }) }
  for (const [option, id] of Object.entries(named))
    faults.push(
      typeof keys === 'function' || id === undefined || Object.hasOwn(keys, id)
        ? keyIdFault(option, id)
        : `expected encryption.${option} to be an id in encryption.keys, found another value`,
    )
  return faults.filter((fault) => fault !== undefined)
}

const validKeyId = new RegExp(`^${keyIdPattern}$`, 'u')

/** Omits the value, which may be a key that was passed by mistake. */
export function keyIdFault(option: string, id: unknown): string | undefined {
  if (typeof id === 'string' && validKeyId.test(id)) return undefined
  return `expected a key id of 1 to 128 letters, digits and _.:@- in encryption.${option}, found ${typeof id === 'string' ? 'other text' : typeof id}`
}

/** Why a value is not a key. */
export function keyFault(id: string, key: unknown): string | undefined {
  if (
    typeof key === 'string'
      ? /^[\w+/-]{43}=?\s*$/u.test(key)
      : ArrayBuffer.isView(key) && key.byteLength === 32
  )
    return undefined
  let found: string = typeof key
  if (typeof key === 'string') found = `${String(key.length)} characters`
  if (ArrayBuffer.isView(key)) found = `${String(key.byteLength)} bytes`
  return `expected the encryption key ${id} to be 32 bytes or their Base64 text, found ${found}; generate one with openssl rand -base64 32`
}
