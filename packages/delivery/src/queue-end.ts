import type { Clock, Failure, Logger, Transport } from '@litebus/core'
import {
  type BoundedLines,
  type Delivery,
  type GivenUpLog,
  type OutboundMessage,
  withTimeout,
} from '@litebus/core/adapter'
import { messageIdOf } from './admission.ts'
import type { Attempt } from './attempt.ts'
import type { Handoff } from './handoff.ts'
import { hopCopy } from './hop-copy.ts'
import type { SettlementTerminal } from './ledger.ts'
import { reportGivenUp } from './report-given-up.ts'
import { settleDelivery, type SettlementBudget } from './settle-delivery.ts'

/** Republishes messages to the tail of their source, which resets the broker's delivery count. */
export interface QueueEnd {
  /** Publishes a copy and acks the original once it is confirmed; otherwise requeues the original with the delay. */
  move(delivery: Delivery, as: MovedAs): Promise<SettlementTerminal>
  /** Requeues a delivery with the delay, or moves it to the tail if it nears the broker's undeclared delivery limit. */
  giveBack(delivery: Delivery, as: MovedAs): Promise<SettlementTerminal>
  /**
   * Moves a message that arrives with few deliveries left before an undeclared limit, since stops and crashes use them up
   * without any requeue. Runs `handle` instead if it has enough left, or if its copy is refused.
   */
  unlessNearLimit(delivery: Delivery, handle: () => Promise<SettlementTerminal>): Promise<SettlementTerminal>
}

/** Options for moving or requeuing a message. */
interface MovedAs {
  /** Why it could not be handled. */
  readonly failure: Failure
  /** Delay before the next delivery, if the source supports delays. */
  readonly delayMs: number
  /** The retry state of the message. @defaultValue first attempt */
  readonly copies?: Pick<Attempt, 'copies' | 'firstFailureAt'>
  /** Attempt count to carry across a requeue, for brokers that do not count deliveries. @defaultValue nothing */
  readonly attempt?: number | undefined
}

/** Options of {@link createQueueEnd}. */
export interface QueueEndOptions {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf' | 'publisher'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** How long the publish of a copy may take. */
  readonly publishTimeoutMs: number
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Logs originals that remain unresolved after their copy was published. */
  readonly givenUp: GivenUpLog
  /** Where log lines go. */
  readonly logger: Logger
  /** Rate-limits log lines. */
  readonly lines: BoundedLines
  /** The clock. */
  readonly clock: Clock
}

/**
 * Fraction of an undeclared delivery limit at which a message is moved. If its copy is refused, each remaining delivery
 * retries the move.
 */
export const movedAfter = 0.5
/** Fraction of that limit at which a message is moved on arrival. */
const movedOnArrivalAfter = 0.75
const nearLimit: MovedAs = { failure: { category: 'UNKNOWN', code: 'DELIVERY_LIMIT_EXCEEDED' }, delayMs: 0 }
const confirmed: Handoff = { deliver: () => Promise.resolve('confirmed') }
/** Extra wait for a publish to return after its signal was aborted. */
const afterAbortMs = 5000

/** Creates the {@link QueueEnd} of one source. */
export function createQueueEnd(options: QueueEndOptions): QueueEnd {
  const { transport, source, budget, clock, givenUp, logger, lines } = options
  /** Publishes once, without retries; true if the broker confirmed the copy. */
  const isPublished = async (copy: OutboundMessage): Promise<boolean> => {
    const late = new AbortController()
    const timer = clock.schedule(options.publishTimeoutMs, () => {
      late.abort()
    })
    try {
      const published = transport.publisher.publish([copy], { signal: late.signal })
      const [outcome] = await withTimeout(published, {
        clock,
        limitMs: options.publishTimeoutMs + afterAbortMs,
      })
      return outcome?.status === 'confirmed'
    } catch {
      return false
    } finally {
      timer.cancel()
    }
  }
  const giveBack = (
    delivery: Delivery,
    { delayMs, attempt }: Pick<MovedAs, 'delayMs' | 'attempt'>,
  ): Promise<SettlementTerminal> => {
    const how = { delayMs, ...(attempt === undefined ? {} : { attempt }) }
    return settleDelivery(delivery, { act: 'return', options: how }, budget)
  }
  const move = async (
    delivery: Delivery,
    as: MovedAs,
    otherwise: () => Promise<SettlementTerminal>,
  ): Promise<SettlementTerminal> => {
    const { failure, delayMs, copies } = as
    const messageId = messageIdOf(delivery)
    const now = new Date(clock.now())
    const { delayedDelivery, maxDelayMs } = transport.capabilitiesOf(source)
    const copy = hopCopy(delivery.message, messageId, {
      kind: 'retry',
      destination: source,
      failure,
      attempt: copies?.copies ?? 0,
      firstFailureAt: copies?.firstFailureAt ?? now,
      lastFailureAt: now,
      ...(delayedDelivery ? { delayMs: Math.min(delayMs, maxDelayMs) } : {}),
    })
    if (!(await isPublished(copy))) {
      lines.tell('not moved', (count) => {
        logger.warn('a message could not move to the end of its source; it is moved later', {
          source,
          messageId,
          count,
        })
      })
      return otherwise()
    }
    const decision = { act: 'retry', copy, handoff: confirmed, heldUntil: 0 } as const
    const terminal = await settleDelivery(delivery, decision, budget)
    const ended = { terminal, messageId, failure, place: source, destination: source, parksNatively: false }
    reportGivenUp(ended, givenUp)
    return terminal
  }
  const hasUsed = ({ deliveryCount = 1 }: Delivery, fraction: number): boolean =>
    deliveryCount >=
    (transport.capabilitiesOf(source).undeclaredDeliveryLimit ?? Number.POSITIVE_INFINITY) * fraction
  const end: QueueEnd = {
    move: (delivery, as) => move(delivery, as, () => giveBack(delivery, as)),
    giveBack: (delivery, as) =>
      hasUsed(delivery, movedAfter) ? end.move(delivery, as) : giveBack(delivery, as),
    unlessNearLimit: (delivery, handle) =>
      hasUsed(delivery, movedOnArrivalAfter) ? move(delivery, nearLimit, handle) : handle(),
  }
  return end
}
