import { isUtf8 } from 'node:buffer'
import { createHash } from 'node:crypto'

/**
 * What SQS refuses in text: control characters other than tab and line ends, and two code points that are none. Half a
 * surrogate pair is refused too, which bytes in UTF-8 and checked headers do not have.
 */

const refused = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\uFFFE\uFFFF]/u

/** Whether SQS takes a text that is well-formed. */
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

/** Begins the ids that stand for others, which SQS does not carry. */
const digestPrefix = 'litebus-sha256-'

/** An id that SQS carries: the same for the same text, and another for any other. */
export function idFor(text: string): string {
  if (carriedId.test(text) && !text.startsWith(digestPrefix)) return text
  return digestOf(text)
}

/** Begins the group of a message without an ordering key: nothing else is in it. */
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
