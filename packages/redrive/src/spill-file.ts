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
  /** Headers that a file cannot keep, if there are any. */
  readonly ofClient: Headers | undefined
}

const cipher = 'aes-256-gcm'
const tagBytes = 16

/**
 * Keeps messages that find no room in memory. The file has no name and its key is nowhere but here, so that nothing can be
 * read of it after this process, however that ends. Writes block: a broker then delivers no faster than the disk takes.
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

  /** Why it takes no more: `FULL` at its bound, `CLOSED`, or the code of the system. */
  get refusal(): string | undefined {
    return this.#refusal
  }

  /** Never throws: answers undefined where it has a `refusal`. */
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

  /** @throws InvalidOperationError where the disk does not give back what was written. */
  read({ position, length, ofClient }: Spilled): InboundMessage {
    try {
      const sealed = Buffer.alloc(length)
      // What is read short fails its tag.
      readSync(this.#descriptor ?? -1, sealed, 0, length, position)
      const opening = createDecipheriv(cipher, this.#key, nonceOf(position), { authTagLength: tagBytes })
      opening.setAuthTag(sealed.subarray(-tagBytes))
      const plain = opening.update(sealed.subarray(0, -tagBytes))
      opening.final()
      const message = deserialize(plain) as InboundMessage
      return { ...message, headers: { ...message.headers, ...ofClient } }
    } catch (error) {
      throw new InvalidOperationError(
        `expected to read a dead letter back from a temporary file in ${tmpdir()}, found ${codeOf(error)}: it is still in its place; set TMPDIR to a sound disk, and go on with this redrive`,
      )
    }
  }

  /** Gives its room on the disk back. */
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

/** No position is written twice: the first failure is the last write. */
function nonceOf(position: number): Buffer {
  const nonce = Buffer.alloc(12)
  nonce.writeBigUInt64BE(BigInt(position))
  return nonce
}

/** Never the text, which may quote a message. */
function codeOf(error: unknown): string {
  const { code } = error as { readonly code?: unknown }
  return typeof code === 'string' ? code : 'an error without a code'
}
