import type { PayloadSerializer } from './message-contract.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true })

/** JSON in UTF-8: the default serializer. A message that JSON cannot carry (`undefined`, a `bigint`, a cycle) throws. */
export const jsonSerializer: PayloadSerializer = Object.freeze({
  contentType: 'application/json',
  serialize(message: unknown): Uint8Array {
    if (message instanceof Promise || message instanceof Map || message instanceof Set) {
      throw new TypeError(`JSON would serialize a ${message.constructor.name} as {}`)
    }
    const text = JSON.stringify(message) as string | undefined
    if (text === undefined) throw new TypeError(`JSON cannot carry a value of type ${typeof message}`)
    return encoder.encode(text)
  },
  deserialize(body: Uint8Array): unknown {
    // Strict UTF-8 decoding is several times slower, so use it only if the result has a replacement character.
    const bytes = Buffer.isBuffer(body) ? body : Buffer.from(body.buffer, body.byteOffset, body.byteLength)
    const text = bytes.toString('utf8')
    return parse(text.includes('\ufffd') ? decoder.decode(body) : text)
  },
  deserializeText: parse,
})

/** Parses JSON, skipping a byte order mark. */
function parse(text: string): unknown {
  return JSON.parse(text.charCodeAt(0) === 0xfeff ? text.slice(1) : text) as unknown
}
