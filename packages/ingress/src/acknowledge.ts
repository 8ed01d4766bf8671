import { transportInstruments, type BoundedLines, type Delivery } from '@litebus/core/adapter'
import type { SettlementBudget, SettlementTerminal } from '@litebus/delivery'
import { acceptDeliveries, messageIdOf, type StoreOutage } from '@litebus/delivery/internal'
import type { Discarder } from './discard.ts'
import type { ResolvedIngressOptions } from './ingress-options.ts'

/** A delivery that is acked when its message is stored. */
export interface Acknowledging {
  /** The delivery. */
  readonly delivery: Delivery
  /** Called with the terminal once the message is stored. */
  readonly ended: (terminal: SettlementTerminal | Promise<SettlementTerminal>) => void
}

/** The dependencies of `acknowledge`. */
export interface AcknowledgeContext {
  /** Options of the ingress. */
  readonly options: Pick<ResolvedIngressOptions, 'telemetry' | 'logger' | 'source'>
  /** Notified of each accept, which resets the count of consecutive discards. */
  readonly discarder: Pick<Discarder, 'accepted'>
  /** Notified that the store is available. */
  readonly outage: Pick<StoreOutage, 'ended'>
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Rate-limits log lines. */
  readonly lines: BoundedLines
}

/** Log event: the ack failed for a message that the inbox has stored. */
const eventAckFailed = 3004

/** Acks stored deliveries. If an ack fails, the row remains and the redelivery is deduplicated against it. */
export function acknowledge(
  stored: readonly Acknowledging[],
  { options, discarder, outage, budget, lines }: AcknowledgeContext,
): void {
  outage.ended()
  discarder.accepted()
  const tellFailure = (delivery: Delivery, terminal: SettlementTerminal): SettlementTerminal => {
    options.telemetry.count(transportInstruments.ackFailedAfterAccept, 1)
    lines.tell(`accept failed ${terminal}`, (count) => {
      options.logger.error('broker accept failed after the inbox had accepted', {
        eventId: eventAckFailed,
        source: options.source,
        messageId: messageIdOf(delivery),
        terminal,
        count,
      })
    })
    return terminal
  }
  acceptDeliveries(stored, budget, ({ delivery, ended }, terminal) => {
    ended(
      terminal === 'acked'
        ? terminal
        : Promise.resolve(terminal).then((failed) => tellFailure(delivery, failed)),
    )
  })
}
