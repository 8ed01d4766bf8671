import type { Failure, LogFields, Transport } from '@litebus/core'
import type { Delivery, GivenUpAs, GivenUpLog } from '@litebus/core/adapter'
import { nameOf } from './admission.ts'
import type { SettlementTerminal } from './ledger.ts'

/** The outcome of a delivery that was not handled successfully. */
export interface EndedDelivery {
  /** Its terminal. */
  readonly terminal: SettlementTerminal
  /** Id of its message. */
  readonly messageId: string
  /** Why it was not handled. */
  readonly failure: Failure
  /** Queue, topic or subscription that it is from. */
  readonly place: string
  /** Where its copy went, if there was one. */
  readonly destination?: string | undefined
  /** Whether the broker dead-letters discarded messages. */
  readonly parksNatively: boolean
  /** Extra log fields. */
  readonly fields?: LogFields
}

/** Reports dead-lettered, discarded and unresolved deliveries, but not requeued or retried ones. */
export function reportGivenUp(ended: EndedDelivery, givenUp: GivenUpLog): void {
  const { terminal, messageId, failure, place, destination, parksNatively, fields } = ended
  const as = givenUpAs(terminal, parksNatively)
  if (as === undefined) return
  // A native dead letter has no copy, and its headers cannot say why it is there.
  const copy = terminal === 'discarded' || destination === undefined ? {} : { destination }
  givenUp.report({ ...failure, as, messageId, place, fields: { ...fields, terminal, ...copy } })
}

function givenUpAs(terminal: SettlementTerminal, parksNatively: boolean): GivenUpAs | undefined {
  if (terminal === 'acked_dead_letter') return 'deadLettered'
  if (terminal === 'discarded') return parksNatively ? 'deadLettered' : 'discarded'
  return terminal === 'unresolved' ? 'unresolved' : undefined
}

/** A source and its log of given-up messages. */
export interface ReportedSource {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Logs dead-lettered, discarded and unresolved messages. */
  readonly givenUp: GivenUpLog
}

/** Reports a delivery that was requeued or revoked past the delivery limit, so that the broker removes it. */
export function reportLastReturn(
  delivery: Delivery,
  terminal: SettlementTerminal,
  { transport, source, givenUp }: ReportedSource,
): void {
  const { deliveryCount = 0 } = delivery
  if (deliveryCount === 0 || (terminal !== 'returned' && terminal !== 'pending_redelivery')) return
  const {
    undeclaredDeliveryLimit,
    deliveryLimit = undeclaredDeliveryLimit,
    nativeDeadLetter,
    parksBeyondLimit = nativeDeadLetter,
  } = transport.capabilitiesOf(source)
  if (deliveryLimit === undefined || deliveryCount <= deliveryLimit) return
  const isKnown = deliveryLimit !== undeclaredDeliveryLimit
  // A further delivery proves that the broker does not enforce the assumed limit.
  if (!isKnown && deliveryCount > deliveryLimit + 1) return
  const known = parksBeyondLimit ? 'deadLettered' : 'discarded'
  givenUp.report({
    as: isKnown ? known : 'unresolved',
    messageId: nameOf(delivery),
    place: source,
    category: 'UNKNOWN',
    code: 'DELIVERY_LIMIT_EXCEEDED',
    fields: { terminal, deliveryLimit },
  })
}
