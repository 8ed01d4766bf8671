/*
 * The format of encrypted content: `litebus-enc1~digest~keyId~keyCheck~data`. It is ASCII, so that it fits text columns,
 * and so that PostgreSQL leases and SQS need no second encoding. docs/guides/personal-data.md specifies it.
 */
import { failurePrefix } from '../jobs/failure-of.ts'
import type { StoredMessage } from '../messages/new-message.ts'

/** Starts all encrypted content. */
export const envelopePrefix = 'litebus-enc1~'
/** The content type of an encrypted body on a broker. */
export const encryptedContentType = 'application/vnd.litebus.encrypted'
/** Matches a key id. JavaScript and PostgreSQL read these patterns alike. */
export const keyIdPattern = '[A-Za-z0-9_.:@-]{1,128}'
/** Matches an envelope up to its key check, and captures the key id. */
export const headerPattern: string = `${envelopePrefix}[A-Za-z0-9_-]{0,30}~(${keyIdPattern})~`
/** No header is longer. */
export const maxHeaderBytes = 180

const header = new RegExp(`^${headerPattern}`, 'u')

/** Bytes, or the text that a store has decoded from them. */
export type Content = Uint8Array | string
/** What decrypting needs of a message. */
export type MessageContent = Pick<
  StoredMessage,
  'contractName' | 'contractVersion' | 'body' | 'text' | 'tenantId'
>

/** The start of some content, with one character per byte. */
export function asciiOf(content: Content, length: number = content.length): string {
  if (typeof content === 'string') return content.slice(0, length)
  return Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('latin1', 0, length)
}

/** Whether content claims to be an envelope. It may still be malformed. */
export function isEncrypted(content: Content): boolean {
  if (typeof content === 'string') return content.startsWith(envelopePrefix)
  return (
    content[0] === envelopePrefix.charCodeAt(0) && asciiOf(content, envelopePrefix.length) === envelopePrefix
  )
}

/** The key id of an envelope; undefined for other content. */
export function keyIdOf(content: Content): string | undefined {
  return header.exec(asciiOf(content, maxHeaderBytes))?.[1]
}

/** Whether a store has built the body, from a line of facts and the stored body of a dead letter. */
export function isFailureReport(message: MessageContent): boolean {
  return message.contractName.startsWith(failurePrefix) && !isEncrypted(message.body)
}

/** The part of a stored body that is the payload, encrypted or not. */
export function payloadOf(message: MessageContent): Content {
  if (isFailureReport(message)) return message.body.subarray(message.body.indexOf(0x0a) + 1)
  return message.text ?? message.body
}
