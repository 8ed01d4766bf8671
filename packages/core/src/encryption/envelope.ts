/*
 * The format of encrypted content: `litebus-enc1~digest~keyId~keyCheck~data`. It is ASCII, so that it fits
 * text columns, and so that it needs no further encoding when it is leased from PostgreSQL or sent through
 * SQS. docs/reference/rules/encryption.md specifies it.
 */
import { failurePrefix } from '../api/jobs/failure-of.ts'
import type { StoredMessage } from '../api/messages/new-message.ts'
import { unplacedMessages } from '../api/messages/unplaced.ts'
import { sagaPrefix } from '../api/sagas/saga-rules.ts'

/** Starts all encrypted content. */
export const envelopePrefix = 'litebus-enc1~'
/** The content type of an encrypted body on a broker. */
export const encryptedContentType = 'application/vnd.litebus.encrypted'
/** Matches a key id. */
export const keyIdPattern = '[A-Za-z0-9_.:@-]{1,128}'
/** The longest header of an envelope, in bytes. */
export const maxHeaderBytes = 180

const header = new RegExp(`^${envelopePrefix}[A-Za-z0-9_-]{0,30}~(${keyIdPattern})~`, 'u')

/** Bytes, or the text that a store has decoded from them. */
export type Content = Uint8Array | string
/** The members of a message that are needed to decrypt it. */
export type MessageContent = Pick<
  StoredMessage,
  'contractName' | 'contractVersion' | 'body' | 'text' | 'tenantId'
>

/** The start of some content, with one character per byte. */
export function asciiOf(content: Content, length: number = content.length): string {
  if (typeof content === 'string') return content.slice(0, length)
  return Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString('latin1', 0, length)
}

/** Whether content starts with the prefix of encrypted content. The rest may still be malformed. */
export function isEncrypted(content: Content): boolean {
  if (typeof content === 'string') return content.startsWith(envelopePrefix)
  return (
    content[0] === envelopePrefix.charCodeAt(0) && asciiOf(content, envelopePrefix.length) === envelopePrefix
  )
}

/** The key id in the header of encrypted content; undefined for other content. */
export function keyIdOf(content: Content): string | undefined {
  return header.exec(asciiOf(content, maxHeaderBytes))?.[1]
}

/**
 * Matches the contract names of the two kinds of message that report on another message: a `failureOf` reaction,
 * and the report that tells a saga how its job has ended. In both kinds, the body is one line of JSON, followed by
 * the stored body of the other message.
 */
export const reportPattern: string = `^(?:${failurePrefix}|${sagaPrefix}[^:]+:)`.replaceAll('.', '[.]')
const reportPrefix = new RegExp(reportPattern, 'u')

/**
 * Extracts the message that is embedded in the body of a report: the failed message from a `failureOf` reaction, or
 * the job from a report to a saga. Returns undefined for other messages, and for a report whose whole body is
 * encrypted.
 */
export function reportedIn(message: MessageContent): MessageContent | undefined {
  if (!reportPrefix.test(message.contractName) || isEncrypted(message.body)) return undefined
  const { contractName, contractVersion, body } = message
  return {
    contractName: contractName.replace(reportPrefix, ''),
    contractVersion,
    body: body.subarray(body.indexOf(0x0a) + 1),
  }
}

/** Captures the key id of the error text or result in the first line of a report. */
const outcomeKeyPattern: string = `"(?:text|result)": ?"${envelopePrefix}~([^~"]+)~`
const outcomeKey = new RegExp(outcomeKeyPattern, 'u')

/**
 * The first characters of the body of an `unplacedMessages` row. Such a row is a JSON wrapper, in which the home
 * partition keeps a delivery until the tenant's own partition can take it.
 *
 * An encrypted payload starts with a prefix that contains the id of the encryption key. The wrapper of such a payload
 * repeats that prefix in its first field, `key`, so `keyIdOf` can read the id without parsing the JSON.
 */
export const wrapperStart = '{"key":"'

/**
 * The distinct ids of the keys that are needed to decrypt a body. The list contains `undefined` if the payload is
 * not encrypted.
 */
export function keyIdsOf(message: MessageContent): (string | undefined)[] {
  const payload = payloadOf(message)
  if (
    message.contractName === unplacedMessages.contract &&
    asciiOf(payload, wrapperStart.length) === wrapperStart
  )
    return [keyIdOf(payload.slice(wrapperStart.length))]
  const line = reportedIn(message) ? asciiOf(message.body, message.body.length - payload.length) : ''
  const ofPayload = payload.length === 0 ? [] : [keyIdOf(payload)]
  return [...new Set([...ofPayload, ...(outcomeKey.exec(line)?.slice(1) ?? [])])]
}

/** The part of a stored body that is the payload, encrypted or not. */
export function payloadOf(message: MessageContent): Content {
  return reportedIn(message)?.body ?? message.text ?? message.body
}
