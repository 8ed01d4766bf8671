import type { OutboundMessage } from '../../ports/transport/transport-message.ts'
import type { PublishOutcome } from '../../ports/transport/transport.ts'
import { publishFailures } from './publish-failures.ts'

/**
 * Sends a batch with at most one unconfirmed message per ordering key of a destination: pipelining two would let the
 * second be confirmed after the first was refused. After a message fails to be confirmed, later ones of its key are not
 * sent, and are reported as `unavailable` with code `ORDER_HELD`. Messages without a key, and those of other keys, are
 * not held.
 *
 * @param send - starts to send at once, in call order, and calls `answer` once, now or later; never throws.
 */
export function publishInKeyOrder(
  messages: readonly OutboundMessage[],
  send: (message: OutboundMessage, answer: (outcome: PublishOutcome) => void) => void,
): Promise<readonly PublishOutcome[]> {
  const sendIn = (lane: Lane, message: OutboundMessage, answer: Entry['answer']): void => {
    lane.state = 'busy'
    send(message, (outcome) => {
      const confirmed = outcome.status === 'confirmed'
      lane.state = confirmed ? 'free' : 'broken'
      answer(outcome)
      if (!confirmed) for (const behind of lane.waiting.splice(0)) behind.answer(held)
      const next = lane.waiting.shift()
      if (next !== undefined) sendIn(lane, next.message, next.answer)
    })
  }
  const lanes = new Map<string, Lane>()
  return collectOutcomes(messages, (message, answer) => {
    const lane = message.orderingKey === undefined ? undefined : laneOf(lanes, message)
    if (lane === undefined) send(message, answer)
    else if (lane.state === 'free') sendIn(lane, message, answer)
    else if (lane.state === 'busy') lane.waiting.push({ message, answer })
    else answer(held)
  })
}

/** Calls `send` for each message, and resolves with the outcomes in message order once each `answer` was called. */
export function collectOutcomes(
  messages: readonly OutboundMessage[],
  send: (message: OutboundMessage, answer: (outcome: PublishOutcome) => void, index: number) => void,
): Promise<readonly PublishOutcome[]> {
  // Uses callbacks instead of a promise per message: a relay publishes many thousands a second.
  return new Promise((resolve) => {
    const outcomes: PublishOutcome[] = messages.map(() => held)
    let unanswered = messages.length
    if (unanswered === 0) resolve(outcomes)
    messages.forEach((message, index) => {
      const answer = (outcome: PublishOutcome): void => {
        outcomes[index] = outcome
        unanswered -= 1
        if (unanswered === 0) resolve(outcomes)
      }
      send(message, answer, index)
    })
  })
}

const held: PublishOutcome = { status: 'unavailable', failure: publishFailures.orderHeld }

interface Entry {
  readonly message: OutboundMessage
  readonly answer: (outcome: PublishOutcome) => void
}

/** The messages of one key of a destination. */
interface Lane {
  state: 'free' | 'busy' | 'broken'
  readonly waiting: Entry[]
}

function laneOf(lanes: Map<string, Lane>, { destination, orderingKey }: OutboundMessage): Lane {
  const key = JSON.stringify([destination, orderingKey])
  const lane = lanes.get(key) ?? { state: 'free', waiting: [] }
  lanes.set(key, lane)
  return lane
}
