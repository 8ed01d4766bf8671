import type { ServiceBusReceivedMessage } from '@azure/service-bus'
import type { Clock, Logger } from '@litebus/core'
import { untilAborted } from '@litebus/core/adapter'
import type { ClientGeneration } from './connection.ts'
import { openReceivingLink, type ReceivingLink } from './receiving-link.ts'
import { peek, receiverOptions, type IntakeEvents, type SourceIntake } from './source-intake.ts'

/**
 * The SDK tracks 2048 deliveries per link, counted from the oldest unsettled one. A delivery that is held for long, or
 * whose lock or settlement response was lost, would stall the link, so the link is replaced before that.
 */
const mostBehindOldest = 1500
/** Maximum messages peeked when checking for one that should have been delivered. */
const mostPeeked = 100
/** Maximum bytes peeked when looking past scheduled or deferred messages. */
const mostPeekedBytes = 256 * 1024

/** Receives from a queue, a subscription or a sub-queue without sessions. */
export function createLinkIntake(
  path: string,
  credit: number,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  events: IntakeEvents,
): SourceIntake {
  let current: ReceivingLink | undefined
  let receivedBefore = -1
  let absent = 0
  /**
   * The message that caused a link replacement. Another consumer may hold it, so it triggers further replacements less
   * often.
   */
  let suspect: string | undefined
  let timesSeen = 0
  /** The peeked delivery that proves a stall if the new link receives it first. A peek also shows locked messages. */
  let awaited: string | undefined

  const replace = (reason: string, isPrecaution = false): void => {
    void current?.retire()
    current = undefined
    events.onOver(reason, isPrecaution)
  }
  return {
    async open(generation, signal) {
      if (current !== undefined) return
      const { client, lost } = generation
      // The service accepts a link to a missing entity and closes it only later, so peek first.
      await peek(generation, path, 1)
      const link = openReceivingLink({
        receiver: client.createReceiver(path, receiverOptions),
        credit,
        clock,
        logger,
        onMessage(held) {
          if (awaited !== undefined && awaited === deliveryOf(held.message))
            logger.warn('a link of a consumer had stalled and was replaced', { source: path })
          awaited = undefined
          events.onMessage(held)
          if (link === current && link.sinceOldest > mostBehindOldest) replace('one delivery stays unsettled')
        },
        onLockLost: events.onLockLost,
        onEnd(error) {
          if (link === current) current = undefined
          events.onLinkEnd(link, error)
        },
      })
      try {
        await untilAborted(untilAborted(link.opened, lost), signal)
      } catch (error) {
        link.end(error)
        throw error
      }
      current = link
      receivedBefore = -1
      link.leavePlaces(absent)
      events.onLink(link)
    },
    async retire() {
      const link = current
      current = undefined
      await link?.retire()
    },
    leavePlaces(count) {
      absent = count
      current?.leavePlaces(count)
    },
    async isAlive(generation) {
      const link = current
      if (link === undefined) return true
      const hasReceived = link.received !== receivedBefore
      receivedBefore = link.received
      if (hasReceived || link.held.size - absent >= credit) return true
      const found = await oldestWaiting(generation, path, link)
      timesSeen = found === suspect ? timesSeen + 1 : 0
      const isDue = timesSeen === 0 || timesSeen === 4 || timesSeen % 16 === 0
      if (found !== undefined && isDue && link === current) {
        awaited = found
        replace('messages are waiting, but none were received', true)
      }
      suspect = found
      return true
    },
  }
}

/** Identifies one delivery of a message. */
function deliveryOf({ sequenceNumber, deliveryCount = 0 }: ServiceBusReceivedMessage): string {
  return `${String(sequenceNumber)}/${String(deliveryCount)}`
}

/** The next delivery of the first message that could be received, and that the link does not hold. */
async function oldestWaiting(
  generation: ClientGeneration,
  path: string,
  link: ReceivingLink,
): Promise<string | undefined> {
  const own = new Set(link.held.values().map(({ message }) => String(message.sequenceNumber)))
  const first = await peek(generation, path, Math.min(own.size + 1, mostPeeked))
  const further = first.some(({ state }) => state !== 'active')
    ? await peek(generation, path, mostPeeked, { maxBytes: mostPeekedBytes })
    : []
  const found = [...first, ...further].find(
    ({ state, sequenceNumber }) => state === 'active' && !own.has(String(sequenceNumber)),
  )
  return found === undefined ? undefined : deliveryOf(found)
}
