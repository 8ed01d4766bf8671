/*
 * The format of encrypted content: `litebus-enc1~digest~keyId~keyCheck~data`. It is ASCII, so that it fits
 * text columns, and so that it needs no further encoding when it is leased from PostgreSQL or sent through
 * SQS. docs/reference/rules/encryption.md specifies it.
 */
import { failurePrefix } from '../../api/jobs/failure-of.ts'
import type { StoredMessage } from '../../api/messages/new-message.ts'
import { unplacedMessages } from '../../api/messages/unplaced.ts'
import { sagaPrefix } from '../../api/sagas/saga-rules.ts'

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
 * Matches the contract names of `failureOf` reactions, and of the reports of jobs to sagas. A store builds the body
 * of both kinds from one line of JSON, followed by the stored body of the message that is reported on.
 */
export const reportPattern: string = `^(?:${failurePrefix}|${sagaPrefix}[^:]+:)`.replaceAll('.', '[.]')
const reportPrefix = new RegExp(reportPattern, 'u')

/**
 * If a message is a `failureOf` reaction or the report of a job to a saga, returns the reported message that
 * its body contains.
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
export const outcomeKeyPattern: string = `"(?:text|result)": ?"${envelopePrefix}~([^~"]+)~`
const outcomeKey = new RegExp(outcomeKeyPattern, 'u')

/**
 * The start of the body in which the home partition wraps a delivery that it cannot pass to its tenant's
 * partition yet (`unplacedMessages`). If the wrapped payload is encrypted, the header of the encrypted
 * content follows, with its key id.
 */
export const wrapperStart = '{"key":"'

/** The distinct keys that a body needs; undefined stands for a payload in clear text. */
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
