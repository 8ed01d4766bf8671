/* The payloads behind the switch "Show payloads". No page contains them: the browser asks for them while the switch is on. */
import { isUtf8 } from 'node:buffer'
import { isEncrypted } from '@litebus/core/internal'
import type { ExplainedMessage, MessageSummary } from '@litebus/operations'
import { card, link, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { slot, slotSource } from '../ui/slots.ts'
import type { Slots, Visit } from '../visit.ts'
import { bodyCard } from './payload.ts'
import { storeOf } from '../actions/selection.ts'

const maxCharacters = 200

/** Whether the user gets the switch. */
export function offersPayloads({ access }: Visit): boolean {
  return access.permissions.includes('payloads')
}

/** Partitions can share an id. */
function nameOf({ id, partition = '' }: Pick<MessageSummary, 'id' | 'partition'>): string {
  return `payload ${id} ${partition}`
}

function closed(axis: string, id: string): Content {
  return ['Encrypted. ', link(urlOf('payload', { axis, id }), 'Decrypt and show')]
}

/** The cell of a list for the start of a payload. */
export function payloadStartCell({ message, encryptionKey }: ExplainedMessage): Content {
  if (message.bytes === undefined) return tag('em', 'deleted')
  return encryptionKey === undefined ? slot('span', nameOf(message)) : closed(message.axis, message.id)
}

/** Makes the browser fill those cells. */
export function payloadStartSource(items: readonly ExplainedMessage[]): Content {
  const readable = items.filter(
    ({ message, encryptionKey }) => message.bytes !== undefined && encryptionKey === undefined,
  )
  const [first] = readable
  const ids = readable.map(({ message }) => message.id).join(' ')
  return first && payloadSource({ slots: 'payload-starts', axis: first.message.axis, ids })
}

export async function payloadStartSlots({ query, operations }: Visit): Promise<Slots> {
  const axis = storeOf(query.get('axis'))
  const starts = await operations.payloadStarts(axis, query.get('ids')?.split(' ') ?? [])
  return new Map(
    starts.map((start) => [
      nameOf(start),
      isEncrypted(start.bytes)
        ? closed(axis, start.id)
        : link(urlOf('payload', { axis, id: start.id }), excerptOf(start.bytes)),
    ]),
  )
}

/** The start of a body on one line. Its last three bytes may be a part of a character. */
function excerptOf(bytes: Uint8Array): Content {
  const whole = [0, 1, 2, 3]
    .map((cut) => bytes.subarray(0, Math.max(1, bytes.length - cut)))
    .find((one) => isUtf8(one))
  if (whole === undefined) return tag('em', 'binary')
  const characters = Array.from(
    Buffer.from(whole)
      .toString()
      .replaceAll(/\r?\n\s*/gu, ' '),
  )
  return tag('code', characters.slice(0, maxCharacters).join(''), characters.length > maxCharacters && '…')
}

/** The place of the whole payload on the page of a message. */
export function payloadSection({ axis, id }: MessageSummary): Content {
  return tag('div.payload', slot('div', 'payload'), payloadSource({ slots: 'payload', axis, id }))
}

function payloadSource(query: Record<string, string>): Content {
  return slotSource(`?${new URLSearchParams(query).toString()}`, 'payloads')
}

export async function payloadSlot(visit: Visit): Promise<Slots> {
  const { query, operations } = visit
  const [axis, id] = [storeOf(query.get('axis')), query.get('id') ?? '']
  const { items } = await visit.operations.messages({ axis, ids: [id] })
  if (items.some(({ encryptionKey }) => encryptionKey !== undefined))
    return new Map([['payload', card('Payload', tag('p', closed(axis, id)))]])
  const payload = await operations.payload(axis, id)
  return new Map([['payload', payload && bodyCard('Payload', payload.body)]])
}
