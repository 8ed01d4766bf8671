import type { MessagePayload } from '@litebus/operations'
import { HttpError } from '../http/errors.ts'
import { button, card, notice, table, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { formatPayload, maxPayloadBytes } from '../ui/payload.ts'
import type { View, Visit } from '../visit.ts'
import { storeOf } from '../actions/selection.ts'

/** Reads a payload, by default the one that the URL names. */
export async function readPayload(
  { operations, query }: Visit,
  axis: 'inbox' | 'outbox' = storeOf(query.get('axis')),
  id: string = query.get('id') ?? '',
): Promise<MessagePayload & { axis: 'inbox' | 'outbox'; id: string }> {
  const payload = await operations.payload(axis, id)
  if (payload === undefined)
    throw new HttpError(404, 'This payload does not exist. Retention or an erasure may have deleted it.')
  return { ...payload, axis, id }
}

export async function payloadPage(visit: Visit): Promise<View> {
  const { axis, id, body, originalBody, headers, decryptionError } = await readPayload(visit)
  return {
    heading: 'Payload',
    tools: button(urlOf('message', { axis, id }), 'Back to the message'),
    content: [
      decryptionError && notice('warning', `It cannot be decrypted: ${decryptionError}.`),
      bodyCard('Body', body),
      originalBody && bodyCard('Original body', originalBody),
      card(
        'Headers',
        table(Object.entries(headers), 'No headers.', {
          Name: ([name]) => tag('code', name),
          Value: ([, value]) => value,
        }),
      ),
    ],
  }
}

export function bodyCard(heading: string, body: Uint8Array): Content {
  return card(
    `${heading}, ${counted(body.byteLength, 'byte')}`,
    body.byteLength > maxPayloadBytes &&
      notice('warning', `Only the first ${counted(maxPayloadBytes, 'byte')} are shown.`),
    tag('pre', formatPayload(body)),
  )
}
