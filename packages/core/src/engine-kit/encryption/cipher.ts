import type { MessageContract } from '../../api/contracts/message-contract.ts'
import { errorFields } from '../../api/errors/error-type.ts'
import { InboxIngressError, OptionsError } from '../../api/errors/errors.ts'
import { isLiteBusError } from '../../api/errors/litebus-error.ts'
import { failureBody } from '../../api/jobs/failure-of.ts'
import type { NewMessage } from '../../api/messages/new-message.ts'
import { errorText } from '../policies/error-text.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Logger } from '../../ports/logger.ts'
import { isolateLogger } from '../../util/logging/isolate.ts'
import { systemClock } from '../../util/time/system-clock.ts'
import { clearBodies } from './body-digest.ts'
import { altered, missingKeyOf, type DataKey } from './data-key.ts'
import { cipherBrand, keyIdFault, type EncryptionOptions } from './encryption-options.ts'
import {
  envelopePrefix,
  isEncrypted,
  keyIdOf,
  payloadOf,
  reportedIn,
  type Content,
  type MessageContent,
} from './envelope.ts'
import { createKeyCache, type KeyCache, type KeyWait } from './key-cache.ts'
import type { JobReport } from '../../api/sagas/saga-rules.ts'

/** Continues synchronously if possible: a write has to reach its store before the caller can end the transaction. */
export function andThen<T, R>(value: T | Promise<T>, next: (value: T) => R | Promise<R>): R | Promise<R> {
  return value instanceof Promise ? value.then(next) : next(value)
}

/** The cipher of some validated options. Without any, it has no keys, so that encrypted messages wait. */
export function cipherOf(
  options: EncryptionOptions = { keys: {} },
  clock: Clock = systemClock,
  briefMs = 1000,
): Cipher {
  return isCipher(options) ? options : new Cipher(options, createKeyCache(options, clock, briefMs))
}

function isCipher(options: EncryptionOptions): options is Cipher {
  return cipherBrand in options
}

/** The body of an encrypted message, with its key. */
interface Decrypted {
  readonly body: Uint8Array
  readonly key?: DataKey | undefined
}

/** Encrypts and decrypts for one service. It can be passed on in place of its options. */
export class Cipher implements EncryptionOptions {
  /** Empty, so that printed options show no keys. */
  readonly keys: EncryptionOptions['keys'] = {}
  readonly #options: EncryptionOptions
  readonly #cache: KeyCache

  constructor(options: EncryptionOptions, cache: KeyCache) {
    this.#options = options
    this.#cache = cache
    Object.defineProperty(this, cipherBrand, { value: true })
  }

  /** Whether it encrypts new messages. */
  get encrypts(): boolean {
    return this.#options.currentKey !== undefined
  }

  /** Whether keys are in use that their provider fails to refresh. */
  get hasStaleKeys(): boolean {
    return this.#cache.hasStaleKeys()
  }

  /** Logs failed refreshes. If components share the cipher, the first logger stays. */
  logTo(logger: Logger): this {
    this.#cache.logger ??= isolateLogger(logger)
    return this
  }

  /**
   * Fetches the keys that the options name. An outage of the provider is only logged, like one of the database.
   *
   * @throws OptionsError if the provider answers without a valid key.
   */
  async verify(logger: Logger): Promise<void> {
    const ids = [this.#options.currentKey, this.#options.identityKey].filter((id) => typeof id === 'string')
    for (const result of await Promise.allSettled(ids.map(async (id) => this.#cache.get(id, 'full')))) {
      if (result.status === 'fulfilled') continue
      const { cause } = result.reason as Error
      if (isLiteBusError(cause, 'OPTIONS_INVALID')) throw cause
      logger.warn('an encryption key is unavailable: sends fail until it returns', errorFields(result.reason))
    }
  }

  /** The key for new content of a tenant; undefined if this cipher only decrypts. */
  keyFor(tenantId: string | undefined, wait: KeyWait = 'full'): DataKey | undefined | Promise<DataKey> {
    const { currentKey } = this.#options
    if (typeof currentKey !== 'function')
      return currentKey === undefined ? undefined : this.#cache.get(currentKey, wait)
    const id = currentKey(tenantId === '' ? undefined : tenantId)
    const fault = keyIdFault('currentKey', id)
    if (fault !== undefined) throw new OptionsError('encryption', [fault])
    return this.#cache.get(id, wait)
  }

  /** A digest under the identity key. Requires {@link Cipher.encrypts}. */
  digest(scope: string, content: Content): string | Promise<string> {
    return andThen(this.#identityKey('full'), (key) => key.digest(scope, content))
  }

  /** Encrypts the body of a message that has its id. `brief` is for deliveries, which are stored even if their key is lost. */
  encryptMessage(message: NewMessage, wait: KeyWait): NewMessage | Promise<NewMessage> {
    let fetching = this.keyFor(message.tenantId, wait)
    if (wait === 'brief' && fetching instanceof Promise)
      fetching = fetching.catch((error: unknown) => this.#substituteIfLost(error))
    return andThen(fetching, (key) =>
      key === undefined
        ? message
        : andThen(this.digest(message.id, message.body), (digest) => {
            const body = Buffer.from(key.encrypt(purposeOf(message), message.body, digest), 'latin1')
            if (message.idIsNew !== true) clearBodies.set(body, message.body)
            return { ...message, body }
          }),
    )
  }

  /** Encrypts a corrected body as the stored one is, since the ids of its follow-ups depend on that key. */
  async encryptLike(stored: MessageContent, body: Uint8Array): Promise<Uint8Array> {
    if (!isEncrypted(payloadOf(stored))) return body
    const key = await this.#keyOf(payloadOf(stored), 'full')
    return Buffer.from(key.encrypt(purposeOf(stored), body, key.digest('correction', stored.body)))
  }

  /** The same for a text that replaces a stored one. */
  async encryptTextLike(purpose: string, stored: string, text: string): Promise<string> {
    return keyIdOf(stored) === undefined ? text : (await this.#keyOf(stored, 'full')).encrypt(purpose, text)
  }

  /** Returns undefined for a body in clear text. Throws or rejects as {@link DataKey.decrypt} does. */
  decryptMessage(
    message: MessageContent,
    wait: KeyWait = 'full',
  ): Decrypted | undefined | Promise<Decrypted> {
    const reported = reportedIn(message)
    if (reported !== undefined) return this.#decryptReport(message.body, reported, wait)
    const content = payloadOf(message)
    if (!isEncrypted(content)) return undefined
    return andThen(this.#keyOf(content, wait), (key) =>
      andThen(this.#keyOrSubstitute(key, content, wait), (used) => ({
        body: used.decrypt(purposeOf(message), content),
        key,
      })),
    )
  }

  /** Decrypts a result, an error text or the like. Clear text is returned as it is. */
  async decryptText(purpose: string, text: string, wait: KeyWait = 'full'): Promise<string> {
    return keyIdOf(text) === undefined
      ? text
      : (await this.#keyOf(text, wait)).decrypt(purpose, text).toString()
  }

  /** The same for bytes. */
  async decryptBytes(purpose: string, bytes: Uint8Array, wait: KeyWait = 'full'): Promise<Uint8Array> {
    return isEncrypted(bytes) ? (await this.#keyOf(bytes, wait)).decrypt(purpose, bytes) : bytes
  }

  /** The error text to store, under the key of its message or else the current one. Undefined if that is not at hand. */
  errorText(error: unknown, message?: MessageContent): string | undefined {
    const content = message === undefined ? '' : payloadOf(message)
    const decrypted = message && atHand(() => this.decryptMessage(message, 'brief'))
    const text = errorText(error, Buffer.from(decrypted?.body ?? content).toString())
    if (text === undefined || (!this.encrypts && !isEncrypted(content))) return text
    const key =
      atHand(() => this.#keyOf(content, 'brief')) ?? atHand(() => this.keyFor(message?.tenantId, 'brief'))
    return key?.encrypt('error', text)
  }

  /** Throws an `InboxIngressError` if `requireEncrypted` refuses a delivery. */
  admit(contractName: string, body: Uint8Array, contracts: readonly MessageContract<unknown>[]): void {
    if (this.#options.requireEncrypted !== true || isEncrypted(body)) return
    if (contracts.some(({ name, clearOnBroker }) => name === contractName && clearOnBroker === true)) return
    throw new InboxIngressError(
      'expected an encrypted body, found clear text; set encryption.currentKey in its sender, or clearOnBroker in its contract',
      { deliveryFault: { part: 'body', expected: 'an encrypted body' } },
    )
  }

  #keyOf(envelope: Content, wait: KeyWait): DataKey | Promise<DataKey> {
    const id = keyIdOf(envelope)
    if (id === undefined) throw altered()
    return this.#cache.get(id, wait)
  }

  #identityKey(wait: KeyWait): DataKey | Promise<DataKey> {
    return this.#cache.get(this.#options.identityKey ?? '', wait)
  }

  /** Held deliveries of one tenant would fill the window of their source, and stop the other tenants. */
  async #substituteIfLost(error: unknown): Promise<DataKey> {
    const id = missingKeyOf(error)
    if (id === undefined || !this.#cache.isLost(id)) throw error
    return (await this.#identityKey('brief')).substituteFor(id)
  }

  #keyOrSubstitute(key: DataKey, envelope: Content, wait: KeyWait): DataKey | Promise<DataKey> {
    if (key.matches(envelope) || this.#options.identityKey === undefined) return key
    return andThen(this.#identityKey(wait), (identity) => {
      const substitute = identity.substituteFor(key.id)
      return substitute.matches(envelope) ? substitute : key
    })
  }

  async #decryptReport(body: Uint8Array, reported: MessageContent, wait: KeyWait): Promise<Decrypted> {
    const line = Buffer.from(body.subarray(0, body.length - reported.body.length)).toString()
    if (!isEncrypted(reported.body) && !line.includes(envelopePrefix)) return { body }
    const { failure, result, ...rest } = JSON.parse(line) as JobReport
    const text = failure?.text && (await this.decryptText('error', failure.text, wait))
    const facts = {
      ...rest,
      failure: failure && { ...failure, text },
      result: result && (await this.decryptText('result', result, wait)),
    }
    const decrypted = await this.decryptMessage(reported, wait)
    return { body: failureBody(facts, (decrypted ?? reported).body), key: decrypted?.key }
  }
}

/** Id and tenant are left out: fan-out, timers and the ingress change them. */
function purposeOf({ contractName, contractVersion }: MessageContent): string {
  return `body ${contractName} ${String(contractVersion)}`
}

/** The result, if there is one without waiting. */
function atHand<T>(work: () => T | Promise<T>): T | undefined {
  try {
    const result = work()
    if (!(result instanceof Promise)) return result
    result.catch(() => undefined)
  } catch {
    // The dispatch has reported it.
  }
  return undefined
}
