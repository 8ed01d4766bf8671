/* How stores compare bodies, of which each encryption has other bytes. */
import { createHash } from 'node:crypto'
import { checkLength, digestLength } from './data-key.ts'
import { asciiOf, envelopePrefix, isEncrypted } from './envelope.ts'
import { processWide } from '../../util/process/process-wide.ts'

/** The bytes at the start of an encrypted body that stand for its content. */
export const keyedDigestBytes: number = envelopePrefix.length + digestLength

/** The content of bodies that were just encrypted. It is no field of a message, which a store might write. */
export const clearBodies: WeakMap<Uint8Array, Uint8Array> = processWide('clearBodies', () => new WeakMap())

/** What a store keeps of a body to recognize a repeat: the keyed digest of an encrypted one, otherwise its SHA-256. */
export function bodyDigest(body: Uint8Array): string {
  return isEncrypted(body)
    ? Buffer.from(body.subarray(0, keyedDigestBytes)).toString('hex')
    : createHash('sha256').update(body).digest('hex')
}

/**
 * Whether a body repeats the one of a {@link bodyDigest}. If they cannot be compared, as between instances with and without
 * `currentKey`, it counts as a repeat: their ids are equal, and a conflict would fail a legitimate retry.
 */
export function isSameBody(storedDigest: string, body: Uint8Array): boolean {
  // The body was erased.
  if (storedDigest === '') return true
  const stored = Buffer.from(storedDigest, 'hex')
  const given = isEncrypted(stored) ? body : (clearBodies.get(body) ?? body)
  return methodOf(stored) !== methodOf(given) || storedDigest === bodyDigest(given)
}

function methodOf(start: Uint8Array): string {
  return isEncrypted(start) ? asciiOf(start, envelopePrefix.length + checkLength) : 'sha256'
}
