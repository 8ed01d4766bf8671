import {
  headerBoundsHold,
  headerRuleOf,
  isOversize,
  messageIdOf,
  parkDelivery,
  settleDelivery,
  type Handoff,
  type Intake,
  type Parking,
  type SettlementBudget,
  type SettlementTerminal,
} from '@litebus/delivery'
import { classifyFailure, sleep, type Delivery, type GivenUpLog } from '@litebus/core/adapter'
import { discardReason } from './discard-reason.ts'
import type { ResolvedIngressOptions } from './ingress-options.ts'

/** Takes deliveries off their source that can never be accepted. */
export interface Discarder {
  /** Discards one, after a confirmed copy where one is asked for. */
  discard(delivery: Delivery, error: unknown, takenAtMs: number): Promise<SettlementTerminal>
  /** Something was accepted: discards in a row start again. */
  accepted(): void
  /** An operator has looked: discards in a row start again. */
  startAgain(): void
}

/** What discarding works with. */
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
  /** Told what is given up. */
  readonly givenUp: GivenUpLog
}

/** Log event: a delivery was discarded. */
const eventDiscarded = 3005

/** Starts with no discard in a row. */
export function createDiscarder(parts: DiscarderOptions): Discarder {
  const { options, intake, handoff, budget, stopping, givenUp } = parts
  const { clock, logger, onDiscard, pauseAfterConsecutiveDiscards: limit, source, transport } = options
  const carries = headerRuleOf(options.deadLetterHeaders)
  let inARow = 0
  /** There while intake stands still for too many discards; aborts when it goes on. */
  let standing: AbortController | undefined

  const park = (delivery: Delivery, error: unknown, takenAtMs: number): Promise<SettlementTerminal> => {
    const failure = classifyFailure(error)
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
        firstFailureAt: now,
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
    logger.error('intake stands still: too many discards in a row', { source, discards: inARow })
  }
  const goOn = (): void => {
    intake.resume('discards')
    standing?.abort()
    standing = undefined
  }
  /**
   * Counts one before it is done, since by the time the broker has answered the next ones are here. Deliveries that
   * were in flight when intake stopped wait for the operator too. False: they may not any longer.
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
