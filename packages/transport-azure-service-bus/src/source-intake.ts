import type { ServiceBusReceivedMessage, ServiceBusReceiverOptions } from '@azure/service-bus'
import type { ClientGeneration } from './connection.ts'
import type { HeldMessage, ReceivingLink } from './receiving-link.ts'

/** Receives raw messages. The transport renews locks itself, since the SDK tracks them by message id and loses some. */
export const receiverOptions: ServiceBusReceiverOptions = {
  receiveMode: 'peekLock',
  skipParsingBodyAsJson: true,
  skipConvertingDate: true,
  maxAutoLockRenewalDurationInMs: 0,
}

/** Receives from a source, over one link or one link per session. */
export interface SourceIntake {
  /** Begins to receive, and rejects with the refusal of the service. */
  open(generation: ClientGeneration, signal: AbortSignal): Promise<void>
  /** Receives no more; what is held can still be settled. */
  retire(): Promise<void>
  /** Excludes this many held messages, such as delayed requeues, from the credit. */
  leavePlaces(count: number): void
  /** Best-effort check that the source still delivers. */
  isAlive(generation: ClientGeneration): Promise<boolean>
}

/** Callbacks from an intake to its subscription. */
export interface IntakeEvents {
  /** Called for each received message. */
  readonly onMessage: (held: HeldMessage) => void
  /** The lock of a message is lost. */
  readonly onLockLost: (held: HeldMessage) => void
  /** A link was opened; the subscription now owns it. */
  readonly onLink: (link: ReceivingLink) => void
  /** A link ended; its messages can no longer be settled. */
  readonly onLinkEnd: (link: ReceivingLink, error: unknown) => void
  /** The intake stopped and must be reopened. Held messages stay valid. A precaution is not logged as a warning. */
  readonly onOver: (reason: string, isPrecaution?: boolean) => void
}

type SequenceNumber = NonNullable<ServiceBusReceivedMessage['sequenceNumber']>

/**
 * Sequence number zero, per client. Without an explicit start, the SDK continues after the client's last peeked
 * message.
 */
const beginnings = new WeakMap<ClientGeneration['client'], SequenceNumber>()
/** Messages that are asked for at a time; the service answers with as many as fit. */
const pageSize = 250

/** Which messages are looked at. */
interface PeekOptions {
  /** Skips scheduled and deferred messages, which cannot be received now. @defaultValue false */
  readonly onlyActive?: boolean
  /** Stops once the bodies exceed this many bytes. @defaultValue no such bound */
  readonly maxBytes?: number
  /**
   * Receives each message as it arrives; messages are then neither kept nor counted toward `maxBytes`.
   * @defaultValue all are returned
   */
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
      // Derive zero from a received number, since the SDK accepts only its own number class.
      beginnings.set(client, last.subtract(last))
      from = last.add(1)
    }
    return found
  } finally {
    receiver.close().catch(() => undefined)
  }
}
