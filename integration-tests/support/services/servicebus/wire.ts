import { createRequire } from 'node:module'
import rhea, { type Delivery, type AmqpError, type Message, type Sender } from 'rhea'
import type { StoredMessage } from './entity.ts'

/** Message format of a batch: each of its data sections is an encoded message. */
const batchFormat = 0x80013700
const ticksPerMs = 10_000n
/** Ticks from year 1 to 1970. */
const epochTicks = 621_355_968_000_000_000n
const scheduledTime = 'x-opt-scheduled-enqueue-time'
const scheduledState = 2

export type Fields = Readonly<Record<string, unknown>>

/** Parts of a link that rhea has and does not declare. */
export interface LinkInternals {
  credit: number
  readonly local: { readonly attach: { properties?: unknown; max_message_size?: number } }
  readonly state: { local_open: boolean; open_requests: number }
  readonly session: {
    readonly outgoing: {
      readonly next_delivery_id: number
      readonly next_pending_delivery: number
      /** Room for deliveries that are not settled. */
      available(): number
    }
  }
}

export function internalsOf(link: unknown): LinkInternals {
  return link as LinkInternals
}

/** Keeps back the answer to an attach, which rhea gives at once, until `attach` is called. */
export function holdAttach(sender: Sender): void {
  const { state } = internalsOf(sender)
  state.local_open = false
  state.open_requests = 0
}

interface Outcomes {
  readonly accepted: (fields: object) => { described(): unknown }
  readonly rejected: (fields: object) => { described(): unknown }
  readonly modified: (fields: object) => { described(): unknown }
}
export const outcome: Outcomes = rhea.message as unknown as Outcomes
const frames = createRequire(import.meta.url)('rhea/lib/frames.js') as {
  disposition(fields: object): unknown
}

/** Rejects a delivery in a frame of its own: rhea would give it and its neighbour the outcome of the first of them. */
export function refuse(delivery: Delivery, error: unknown): void {
  const { id, link } = delivery
  const state = outcome.rejected({ error }).described()
  Object.assign(delivery, { settled: true })
  const session = link.session as unknown as { output(frame: unknown): void }
  session.output(frames.disposition({ role: link.is_receiver(), first: id, last: id, state, settled: true }))
}

/** How many more messages may be sent on a link; those written but not yet flushed have already used credit. */
export function spareCredit(sender: Sender): number {
  const { credit, session } = internalsOf(sender)
  const waiting = session.outgoing.next_delivery_id - session.outgoing.next_pending_delivery
  return Math.min(credit - waiting, session.outgoing.available())
}

export function messagesOf(received: Message, format: number): readonly Message[] {
  if (format !== batchFormat) return [received]
  const body = decodeMessage(received as unknown as Buffer).body as unknown
  const { content = body } = body as { readonly content?: unknown }
  return (Array.isArray(content) ? (content as Buffer[]) : [content as Buffer]).map(decodeMessage)
}

/** Bytes of a batch, or of the body of a single message. */
export function sizeOf(received: Message): number {
  if (Buffer.isBuffer(received)) return received.length
  const { content } = (received.body ?? {}) as { readonly content?: unknown }
  return Buffer.isBuffer(content) ? content.length : 0
}

export function decodeMessage(bytes: Buffer): Message {
  return rhea.message.decode(bytes) as unknown as Message
}

export function scheduledAt(message: Message): number {
  const at = (message.message_annotations as Fields | undefined)?.[scheduledTime]
  return at === undefined || at === null ? 0 : Number(at)
}

/** A message as the service delivers it, with what it adds. */
export function deliveredMessage(stored: StoredMessage, lockedUntil?: number): Message {
  const { types } = rhea
  const wrap = types as unknown as Readonly<
    Record<'wrap_long' | 'wrap_timestamp', (value: number) => unknown>
  >
  const annotations: Record<string, unknown> = {
    ...(stored.message.message_annotations as Fields | undefined),
    'x-opt-sequence-number': wrap.wrap_long(stored.sequence),
    'x-opt-enqueue-sequence-number': wrap.wrap_long(stored.sequence),
    'x-opt-enqueued-time': wrap.wrap_timestamp(stored.enqueuedAt),
  }
  if (scheduledAt(stored.message) > stored.enqueuedAt) annotations['x-opt-message-state'] = scheduledState
  if (stored.deadLetterSource !== undefined) annotations['x-opt-deadletter-source'] = stored.deadLetterSource
  if (lockedUntil !== undefined) annotations['x-opt-locked-until'] = wrap.wrap_timestamp(lockedUntil)
  return { ...stored.message, delivery_count: stored.deliveryCount, message_annotations: annotations }
}

/** A lock token in `$management` is a GUID of .NET: its first three groups are reversed. */
export function tokenOfGuid(guid: Uint8Array): string {
  const order = [3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15]
  return Buffer.from(order.map((index) => guid[index] ?? 0)).toString('hex')
}

/** Hundreds of nanoseconds since year 1, as 8 bytes. */
export function ticksOf(time: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(time) * ticksPerMs + epochTicks)
  return bytes
}

export function amqpError(condition: string, description: string): AmqpError {
  return { condition, description }
}
