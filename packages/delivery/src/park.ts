import type { Failure, LogFields, Transport } from '@litebus/core'
import type { Delivery, GivenUpLog } from '@litebus/core/adapter'
import type { Handoff } from './handoff.ts'
import { hopCopy, type Hop } from './hop-copy.ts'
import { wentBack, type SettlementTerminal } from './ledger.ts'
import { reportGivenUp } from './report-given-up.ts'
import { settleDelivery, type SettlementBudget, type SettlementDecision } from './settle-delivery.ts'

/** A delivery that is not tried again. */
export interface Parking {
  /** Id of its message. */
  readonly messageId: string
  /** Why it failed. */
  readonly failure: Failure
  /** Describes its dead-letter copy; undefined where no destination is configured. */
  readonly hop: Hop | undefined
  /** Prefers the broker's own dead-letter queue to a copy, as for a body over the size limit. */
  readonly nativeFirst: boolean
  /**
   * Whether the delivery may be discarded if it can be neither copied nor dead-lettered natively. Otherwise it is
   * requeued.
   */
  readonly mayLose: boolean
  /** Monotonic time until which the delivery may be held while its copy is published. */
  readonly heldUntil: number
  /** Extra log fields. */
  readonly fields?: LogFields
}

/** Dependencies of {@link parkDelivery}. */
interface ParkingContext {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Publishes the copy. */
  readonly handoff: Handoff
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Logs and counts the outcome. */
  readonly givenUp: GivenUpLog
  /** Called before a delivery is returned for lack of a dead-letter destination. */
  readonly onMissingPlace?: () => void
}

/**
 * Chooses between a confirmed dead-letter copy and the broker's own dead-lettering, settles, and reports the outcome.
 */
export async function parkDelivery(
  delivery: Delivery,
  parking: Parking,
  { transport, source, handoff, budget, givenUp, onMissingPlace }: ParkingContext,
): Promise<SettlementTerminal> {
  const { messageId, failure, hop, nativeFirst, mayLose, heldUntil } = parking
  // Checked on each call: the dead-letter queue may have been created or deleted since startup.
  const parksNatively = transport.capabilitiesOf(source).nativeDeadLetter
  const mayDiscard = parksNatively || mayLose
  const copied = parksNatively && nativeFirst ? undefined : hop
  if (copied === undefined && !mayDiscard) {
    onMissingPlace?.()
    return settleDelivery(delivery, { act: 'return' }, budget)
  }
  const copy = { isConfirmed: false }
  const watched: Handoff = {
    async deliver(...given) {
      const result = await handoff.deliver(...given)
      copy.isConfirmed = result === 'confirmed'
      return result
    },
  }
  const decision: SettlementDecision =
    copied === undefined
      ? { act: 'discard', reason: failure.code }
      : {
          act: 'deadLetter',
          copy: hopCopy(delivery.message, messageId, copied),
          handoff: watched,
          heldUntil,
          mayDiscard,
        }
  const terminal = await settleDelivery(delivery, decision, budget)
  // The copy was confirmed but the original was not acked: it will be redelivered in addition to its dead letter.
  const told = copy.isConfirmed && wentBack.has(terminal) ? 'unresolved' : terminal
  reportGivenUp(
    { ...parking, terminal: told, place: source, destination: copied?.destination, parksNatively },
    givenUp,
  )
  return terminal
}
