import { sleep, type Delivery, type GivenUpLog } from '@litebus/core/adapter'
import {
  settleDelivery,
  type Handoff,
  type Intake,
  type SettlementBudget,
  type SettlementTerminal,
} from '@litebus/delivery'
import {
  attemptOf,
  failureOfRefusal,
  headerBoundsHold,
  headerRuleOf,
  isOversize,
  messageIdOf,
  parkDelivery,
  type Parking,
} from '@litebus/delivery/internal'
import { discardReason } from './discard-reason.ts'
import type { ResolvedIngressOptions } from './ingress-options.ts'

/** Removes deliveries that can never be accepted from their source. */
export interface Discarder {
  /** Discards a delivery, after a confirmed dead-letter copy if one is configured. */
  discard(delivery: Delivery, error: unknown, takenAtMs: number): Promise<SettlementTerminal>
  /** Resets the count of consecutive discards after an accept. */
  accepted(): void
  /** Resets the count of consecutive discards and resumes intake, at an operator's request. */
  startAgain(): void
}

/** Options of the discarder. */
export interface DiscarderOptions {
  /** Options of the ingress. */
  readonly options: ResolvedIngressOptions
  /** The subscription. */
  readonly intake: Pick<Intake, 'pause' | 'resume'>
  /** Publishes copies. */
  readonly handoff: Handoff
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Logs dead-lettered, discarded and unresolved messages. */
  readonly givenUp: GivenUpLog
}

/** Log event: a delivery was discarded. */
const eventDiscarded = 3005

/** Creates the {@link Discarder} of one ingress. */
export function createDiscarder(parts: DiscarderOptions): Discarder {
  const { options, intake, handoff, budget, stopping, givenUp } = parts
  const { clock, logger, onDiscard, pauseAfterConsecutiveDiscards: limit, source, transport } = options
  const carries = headerRuleOf(options.deadLetterHeaders)
  let inARow = 0
  /** Set while intake is paused for too many discards; aborts when it resumes. */
  let standing: AbortController | undefined

  const park = (delivery: Delivery, error: unknown, takenAtMs: number): Promise<SettlementTerminal> => {
    const failure = failureOfRefusal(error)
    const oversize = isOversize(delivery.message, options.maxMessageBytes)
    const now = new Date(clock.now())
    const parking: Parking = {
      messageId: messageIdOf(delivery),
      failure,
      hop: onDiscard && {
        kind: 'deadLetter',
        destination: onDiscard.deadLetter,
        failure,
        attempt: 1,
        firstFailureAt: firstFailureOf(delivery) ?? now,
        lastFailureAt: now,
        carries,
        sanitized: !headerBoundsHold(delivery.message.headers),
      },
      nativeFirst: oversize,
      // A delivery that no dead-letter destination takes would otherwise be redelivered for ever.
      mayLose: true,
      heldUntil: takenAtMs + options.holdLimitMs,
      fields: { eventId: eventDiscarded, source, ...discardReason(error) },
    }
    return parkDelivery(delivery, parking, { transport, source, handoff, budget, givenUp })
  }
  const stand = (): void => {
    if (limit === undefined || inARow < limit || standing !== undefined) return
    standing = new AbortController()
    intake.pause('discards')
    logger.error('intake is paused: too many consecutive discards', { source, discards: inARow })
  }
  const goOn = (): void => {
    intake.resume('discards')
    standing?.abort()
    standing = undefined
  }
  /**
   * Counts a discard in advance, since more deliveries arrive before the broker responds. Deliveries in flight when
   * intake paused also wait for the operator. Returns false at the hold limit or on a stop.
   */
  const mayDiscard = async (takenAtMs: number): Promise<boolean> => {
    while (standing !== undefined) {
      const leftMs = takenAtMs + options.holdLimitMs - clock.monotonic()
      if (leftMs <= 0 || stopping.aborted) return false
      await sleep(clock, leftMs, AbortSignal.any([stopping, standing.signal]))
    }
    inARow += 1
    stand()
    return true
  }
  return {
    async discard(delivery, error, takenAtMs) {
      if (!(await mayDiscard(takenAtMs))) return settleDelivery(delivery, { act: 'return' }, budget)
      const terminal = await park(delivery, error, takenAtMs)
      if (terminal === 'returned' || terminal === 'pending_redelivery') {
        inARow = Math.max(0, inARow - 1)
        if (limit !== undefined && inARow < limit) goOn()
      }
      return terminal
    },
    accepted() {
      inARow = 0
    },
    startAgain() {
      inARow = 0
      goOn()
    },
  }
}

/** A redrive orders the dead letters of a key by this time. Malformed headers must not prevent the dead letter. */
function firstFailureOf(delivery: Delivery): Date | undefined {
  try {
    return attemptOf(delivery).firstFailureAt
  } catch {
    return undefined
  }
}
