import { isUtf8 } from 'node:buffer'
import { createHash } from 'node:crypto'

/**
 * Characters that SQS refuses: control characters other than tab and line ends, and two noncharacters. It refuses lone
 * surrogates too, but valid UTF-8 bodies and validated headers contain none.
 */

const refused = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\uFFFE\uFFFF]/u

/** Whether SQS accepts this string, which must be well-formed. */
export function isCarriedText(text: string): boolean {
  return text !== '' && !refused.test(text)
}

/** The text of a body, where SQS would carry it as it is. */
export function bodyText(body: Uint8Array): string | undefined {
  if (body.byteLength === 0 || !isUtf8(body)) return undefined
  const text = Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString()
  return refused.test(text) ? undefined : text
}

/** Ids of groups and for deduplication: printable ASCII without a space. */
const carriedId = /^[!-~]{1,128}$/u

/** Prefix of the digests that replace ids which SQS would refuse. */
const digestPrefix = 'litebus-sha256-'

/** Maps a string to an id that SQS accepts: deterministic, and different for different strings. */
export function idFor(text: string): string {
  if (carriedId.test(text) && !text.startsWith(digestPrefix)) return text
  return digestOf(text)
}

/** Prefix of the single-message group used for a message without an ordering key. */
export const singleGroupPrefix = 'litebus-single-'

/** The group of a message in a FIFO queue. A copy has the group of its original as its key, and stays in it. */
export function groupFor(orderingKey: string | undefined, messageId: string): string {
  if (orderingKey !== undefined && orderingKey !== '')
    return carriedId.test(orderingKey) ? orderingKey : digestOf(orderingKey)
  const single = singleGroupPrefix + messageId
  return carriedId.test(single) ? single : singleGroupPrefix + digestOf(messageId)
}

function digestOf(text: string): string {
  return `${digestPrefix}${createHash('sha256').update(text).digest('base64url')}`
}
