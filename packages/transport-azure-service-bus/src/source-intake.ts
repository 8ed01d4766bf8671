import type { ServiceBusReceivedMessage, ServiceBusReceiverOptions } from '@azure/service-bus'
import type { ClientGeneration } from './connection.ts'
import type { HeldMessage, ReceivingLink } from './receiving-link.ts'

/** Messages as they are; locks are renewed here, since the SDK goes by message ids and loses some. */
export const receiverOptions: ServiceBusReceiverOptions = {
  receiveMode: 'peekLock',
  skipParsingBodyAsJson: true,
  skipConvertingDate: true,
  maxAutoLockRenewalDurationInMs: 0,
}

/** How messages of a source come: by one link, or by one for each session. */
export interface SourceIntake {
  /** Begins to receive, and rejects with the refusal of the service. */
  open(generation: ClientGeneration, signal: AbortSignal): Promise<void>
  /** Receives no more; what is held can still be settled. */
  retire(): Promise<void>
  /** So many returns wait and leave their place. */
  leavePlaces(count: number): void
  /** Whether messages still come, as far as can be told. */
  isAlive(generation: ClientGeneration): Promise<boolean>
}

/** What an intake tells its subscription. */
export interface IntakeEvents {
  /** A message came. */
  readonly onMessage: (held: HeldMessage) => void
  /** The lock of a message is lost. */
  readonly onLockLost: (held: HeldMessage) => void
  /** A link was opened; it is in the care of the subscription. */
  readonly onLink: (link: ReceivingLink) => void
  /** A link has ended with what it brought. */
  readonly onLinkEnd: (link: ReceivingLink, error: unknown) => void
  /** The intake is over, and what is held is not: it has to be opened again. */
  readonly onOver: (reason: string) => void
}

type SequenceNumber = NonNullable<ServiceBusReceivedMessage['sequenceNumber']>

/** Where a source begins: the SDK goes on behind the last message that a client has peeked, unless it is told. */
const beginnings = new WeakMap<ClientGeneration['client'], SequenceNumber>()
/** Messages that are asked for at a time; the service answers with as many as fit. */
const pageSize = 250

/** Which messages are looked at. */
interface PeekOptions {
  /** Leaves out those that are scheduled or deferred, which nobody receives now. @defaultValue false */
  readonly onlyActive?: boolean
  /** Ends where the bodies exceed them. @defaultValue no such bound */
  readonly maxBytes?: number
  /** Takes each message as it comes: none is kept then, nor counted for `maxBytes`. @defaultValue all are answered */
  readonly onMessage?: ((message: ServiceBusReceivedMessage) => void) | undefined
}

/** Up to `limit` messages of a source, from its beginning, without a lock. */
export async function peek(
  generation: ClientGeneration,
  path: string,
  limit: number,
  { onlyActive = false, maxBytes = Number.POSITIVE_INFINITY, onMessage }: PeekOptions = {},
): Promise<readonly ServiceBusReceivedMessage[]> {
  const { client } = generation
  const receiver = client.createReceiver(path, receiverOptions)
  const found: ServiceBusReceivedMessage[] = []
  let from = beginnings.get(client)
  let count = 0
  let bytes = 0
  try {
    while (count < limit && bytes <= maxBytes) {
      const options = from === undefined ? {} : { fromSequenceNumber: from }
      const page = await generation.answerTo(
        receiver.peekMessages(Math.min(limit - count, pageSize), options),
      )
      const last = page.at(-1)?.sequenceNumber
      if (last === undefined) break
      const chosen = onlyActive ? page.filter(({ state }) => state === 'active') : page
      count += chosen.length
      if (onMessage === undefined) {
        found.push(...chosen)
        bytes += chosen.reduce((sum, { body }) => sum + (body instanceof Uint8Array ? body.byteLength : 0), 0)
      } else for (const message of chosen) onMessage(message)
      // Made of one of theirs, since the SDK takes numbers of its own class only.
      beginnings.set(client, last.subtract(last))
      from = last.add(1)
    }
    return found
  } finally {
    receiver.close().catch(() => undefined)
  }
}
