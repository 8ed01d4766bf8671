import { createHash } from 'node:crypto'
import type { JsonObject } from './sqs-rules.ts'

/*
 * The service takes emoji and everything else above U+FFFF; fauxqs 2.8 refuses it. On the way there each half of such a
 * character becomes one of the private characters from U+E000 on, and on the way back the half again, with the checksums
 * that the service would have sent.
 */
const shift = 0xe000 - 0xd800

/** JSON without characters above U+FFFF. */
export function hideAstral(json: string): string {
  return json.replaceAll(/[\u{10000}-\u{10FFFF}]/gu, (character) =>
    String.fromCharCode(character.charCodeAt(0) + shift, character.charCodeAt(1) + shift),
  )
}

function show(text: string): string {
  return text.replaceAll(/[\uE000-\uE3FF][\uE400-\uE7FF]/gu, (halves) =>
    String.fromCharCode(halves.charCodeAt(0) - shift, halves.charCodeAt(1) - shift),
  )
}

interface Sent {
  readonly Id: string
  readonly MessageBody: string
}

/** The answer as it would be, had the request gone through as it was. */
export function showAstral(answer: JsonObject, request: JsonObject): JsonObject {
  const { Messages, Successful } = answer as {
    readonly Messages?: readonly { readonly Body: string }[]
    readonly Successful?: readonly { readonly Id: string }[]
  }
  if (Messages !== undefined) {
    const shown = Messages.map((message) => {
      const { Body } = JSON.parse(show(JSON.stringify(message))) as { readonly Body: string }
      const whole = JSON.parse(show(JSON.stringify(message))) as JsonObject
      return Body === message.Body ? whole : { ...whole, MD5OfBody: md5(Body) }
    })
    return { ...answer, Messages: shown }
  }
  const sent = request['Entries'] as readonly Partial<Sent>[] | undefined
  if (Successful === undefined || sent?.[0]?.MessageBody === undefined) {
    const { MessageBody } = request as Partial<Sent>
    return MessageBody === undefined || !('MD5OfMessageBody' in answer)
      ? answer
      : { ...answer, MD5OfMessageBody: md5(MessageBody) }
  }
  const bodies = new Map(sent.map(({ Id, MessageBody = '' }) => [Id, MessageBody]))
  const stored = Successful.map((entry) => ({ ...entry, MD5OfMessageBody: md5(bodies.get(entry.Id) ?? '') }))
  return { ...answer, Successful: stored }
}

function md5(text: string): string {
  return createHash('md5').update(text).digest('hex')
}
