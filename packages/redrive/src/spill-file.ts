import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { InvalidOperationError, type Headers, type InboundMessage } from '@litebus/core'
import { isOfClient } from './detached.ts'

/** Where a message is in its file. */
export interface Spilled {
  readonly position: number
  readonly length: number
  /** Headers that cannot be serialized and stay in memory, if any. */
  readonly ofClient: Headers | undefined
}

const cipher = 'aes-256-gcm'
const tagBytes = 16

/**
 * Stores messages that do not fit in memory. The file is unlinked and its encryption key exists only in memory, so it
 * is unreadable once this process ends, even after a crash. Writes block, which limits deliveries to the speed of the
 * disk.
 */
export class SpillFile {
  readonly #maxBytes: number
  readonly #key = randomBytes(32)
  /** Undefined until the first message. */
  #descriptor: number | undefined
  #bytes = 0
  #refusal: string | undefined

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Why writes are refused: `FULL` at the size limit, `CLOSED`, or a system error code. */
  get refusal(): string | undefined {
    return this.#refusal
  }

  /** Never throws: returns undefined on failure, and `refusal` gives the reason. */
  write(message: InboundMessage): Spilled | undefined {
    if (this.#refusal !== undefined) return undefined
    try {
      const entries = Object.entries(message.headers)
      const ofClient = entries.filter(([, value]) => isOfClient(value))
      const headers = Object.fromEntries(entries.filter(([, value]) => !isOfClient(value)))
      const plain = serialize({ ...message, headers })
      const position = this.#bytes
      const sealing = createCipheriv(cipher, this.#key, nonceOf(position))
      const sealed = Buffer.concat([sealing.update(plain), sealing.final(), sealing.getAuthTag()])
      const { length } = sealed
      if (position + length > this.#maxBytes) {
        this.#refusal = 'FULL'
        return undefined
      }
      const descriptor = this.#descriptor ?? this.#open()
      for (let done = 0; done < length;)
        done += writeSync(descriptor, sealed, done, length - done, position + done)
      this.#bytes += length
      return { position, length, ofClient: ofClient.length === 0 ? undefined : Object.fromEntries(ofClient) }
    } catch (error) {
      this.#refusal = codeOf(error)
      return undefined
    }
  }

  /** @throws InvalidOperationError if the message cannot be read back intact. */
  read({ position, length, ofClient }: Spilled): InboundMessage {
    try {
      const sealed = Buffer.alloc(length)
      // A short read fails the authentication tag check.
      readSync(this.#descriptor ?? -1, sealed, 0, length, position)
      const opening = createDecipheriv(cipher, this.#key, nonceOf(position), { authTagLength: tagBytes })
      opening.setAuthTag(sealed.subarray(-tagBytes))
      const plain = opening.update(sealed.subarray(0, -tagBytes))
      opening.final()
      const message = deserialize(plain) as InboundMessage
      return { ...message, headers: { ...message.headers, ...ofClient } }
    } catch (error) {
      throw new InvalidOperationError(
        `Could not read a dead letter back from a temporary file in ${tmpdir()} (${codeOf(error)}), but it is still in its place; set TMPDIR to a working disk, and resume this redrive`,
      )
    }
  }

  /** Closes the file, which frees its disk space. */
  close(): void {
    const descriptor = this.#descriptor
    this.#descriptor = undefined
    this.#refusal ??= 'CLOSED'
    if (descriptor !== undefined) closeSync(descriptor)
  }

  #open(): number {
    const path = join(tmpdir(), `litebus-redrive-${randomUUID()}`)
    this.#descriptor = openSync(path, 'wx+', 0o600)
    unlinkSync(path)
    return this.#descriptor
  }
}

/** The position is a unique nonce: no position is written twice, since writes stop at the first failure. */
function nonceOf(position: number): Buffer {
  const nonce = Buffer.alloc(12)
  nonce.writeBigUInt64BE(BigInt(position))
  return nonce
}

/** The error code only, since the error text may quote a message. */
function codeOf(error: unknown): string {
  const { code } = error as { readonly code?: unknown }
  return typeof code === 'string' ? code : 'an error without a code'
}
