import type { ServiceBusReceivedMessage, ServiceBusReceiverOptions } from '@azure/service-bus'
import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { ClientGeneration } from './connection.ts'
import { isDeadLetterPath } from './entity-path.ts'
import { busyDelaysMs, codeOf } from './errors.ts'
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
  /** Times the retries of a throttled request. @defaultValue no retries */
  readonly retryClock?: Clock
  /** Stops once the bodies exceed this many bytes. @defaultValue no such bound */
  readonly maxBytes?: number
  /**
   * Receives each message as it arrives; messages are then neither kept nor counted toward `maxBytes`.
   * @defaultValue all are returned
   */
  readonly onMessage?: ((message: ServiceBusReceivedMessage) => void) | undefined
}

async function retryIfBusy<T>(request: () => Promise<T>, clock: Clock | undefined): Promise<T> {
  for (const delayMs of busyDelaysMs) {
    try {
      return await request()
    } catch (error) {
      if (clock === undefined || codeOf(error) !== 'ServiceBusy') throw error
      await sleep(clock, delayMs)
    }
  }
  return request()
}

/** Up to `limit` messages of a source, from its beginning, without a lock. */
export async function peek(
  generation: ClientGeneration,
  path: string,
  limit: number,
  { onlyActive = false, maxBytes = Number.POSITIVE_INFINITY, onMessage, retryClock }: PeekOptions = {},
): Promise<readonly ServiceBusReceivedMessage[]> {
  const { client } = generation
  const receiver = client.createReceiver(path, receiverOptions)
  const found: ServiceBusReceivedMessage[] = []
  let from = beginnings.get(client)
  let count = 0
  let bytes = 0
  // A dead letter that was once delayed can still be marked as scheduled.
  const isReceivable = ({ state }: ServiceBusReceivedMessage): boolean =>
    state === 'active' || (state === 'scheduled' && isDeadLetterPath(path))
  try {
    while (count < limit && bytes <= maxBytes) {
      const options = from === undefined ? {} : { fromSequenceNumber: from }
      const size = Math.min(limit - count, pageSize)
      const page = await retryIfBusy(
        () => generation.answerTo(receiver.peekMessages(size, options)),
        retryClock,
      )
      const last = page.at(-1)?.sequenceNumber
      if (last === undefined) break
      const chosen = onlyActive ? page.filter(isReceivable) : page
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
