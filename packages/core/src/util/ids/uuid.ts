import { hash, randomUUID } from 'node:crypto'
import { ArgumentError } from '../../api/errors/errors.ts'

const form = 'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx'
/**
 * The pattern repeats the character class for each digit, because V8 takes nearly twice as long with counted
 * repetitions such as `{8}`.
 */
const pattern = new RegExp(`^${form.replaceAll('x', '[0-9a-f]')}$`)

/** Tells whether text is a UUID in lower case. */
export function isUuid(text: string): boolean {
  return pattern.test(text)
}

/**
 * Normalizes a UUID to lower case.
 *
 * @throws ArgumentError when it is not one.
 */
export function normalizeUuid(text: string): string {
  if (typeof text === 'string') {
    if (isUuid(text)) return text
    const lower = text.toLowerCase()
    if (isUuid(lower)) return lower
  }
  throw new ArgumentError(`expected a UUID of the form ${form}, found other text`)
}

/** A new UUIDv7 (RFC 9562): 48 bits of time in milliseconds, then random bits. */
export function uuidV7(nowMs: number = Date.now()): string {
  const time = Math.max(0, nowMs)
  // V8 formats a 32-bit integer far faster than a larger number.
  const hex = (unit: number): string => ((time / unit) & 0xffff).toString(16).padStart(4, '0')
  // `randomUUID` supplies the variant and the random bits, from the platform's entropy cache.
  return `${hex(2 ** 32)}${hex(2 ** 16)}-${hex(1)}-7${randomUUID().slice(15)}`
}

/** The four hex digits whose two high bits are `10`, the variant of an RFC 9562 UUID. */
const variants = '89ab'
const shortNameBytes = 1536
/** Maximum UTF-8 bytes per UTF-16 code unit. */
const maxBytesPerCharacter = 3

/** The UUIDv5 (RFC 9562) of a name within a namespace. */
export function uuidV5(namespace: string, name: string): string {
  return nameUuids(namespace)(name)
}

/** Creates a UUIDv5 generator for many names in one namespace. */
export function nameUuids(namespace: string): (name: string) => string {
  const prefix = Buffer.from(normalizeUuid(namespace).replaceAll('-', ''), 'hex')
  // Reused for each name: names are short, so allocating a buffer for each would dominate the cost.
  const scratch = Buffer.concat([prefix, Buffer.alloc(shortNameBytes)])
  /** The most recently used view of `scratch`: consecutive names usually have the same length. */
  let written = scratch
  const bytesOf = (name: string): Buffer => {
    if (name.length * maxBytesPerCharacter > shortNameBytes)
      return Buffer.concat([prefix, Buffer.from(name, 'utf8')])
    const byteLength = prefix.byteLength + scratch.write(name, prefix.byteLength, 'utf8')
    if (written.byteLength !== byteLength) written = scratch.subarray(0, byteLength)
    return written
  }
  return (name) => versionFiveOf(hash('sha1', bytesOf(name)))
}

const digitPlaces = Array.from(form.matchAll(/x/g), ({ index }) => index)
const [versionPlace, variantPlace] = [14, 19]
/**
 * The character codes of a UUID, overwritten for each new id. This is faster than joining slices of the digest,
 * which matters because an ingress derives an id for each message.
 */
const characters = Array.from(form, (character) => character.charCodeAt(0))

function versionFiveOf(hex: string): string {
  for (let digit = 0; digit < digitPlaces.length; digit += 1)
    characters[digitPlaces[digit] ?? 0] = hex.charCodeAt(digit)
  characters[versionPlace] = '5'.charCodeAt(0)
  characters[variantPlace] = variants.charCodeAt(Number.parseInt(hex.charAt(16), 16) & 0x3)
  return String.fromCharCode(...characters)
}
