import { wireHeaders, type ContractOf } from '@litebus/core'
import { textOf, type Delivery } from '@litebus/core/adapter'
import { findHeader, recognize } from '@litebus/core/internal'
import { isOversize } from './admission.ts'
import type { SettlementTerminal } from './ledger.ts'

/** Callbacks that notify a lane of a delivery's settlement. */
export interface LaneEvents {
  /** The requeue was sent. */
  readonly onReturned: () => void
  /** Handling is done and the ack was sent. */
  readonly onAccepted: () => void
}

/** Callbacks for one delivery of a lane; `onSent` is called once its requeue was sent. */
export interface LaneWork {
  /** Handles the delivery. */
  readonly handle: (events: LaneEvents) => Promise<SettlementTerminal>
  /** Requeues the delivery unhandled. */
  readonly giveBack: (onSent: () => void) => Promise<SettlementTerminal>
}

/** Runs deliveries sequentially per lane, and different lanes concurrently. */
export interface DeliveryLanes {
  /** Runs a delivery in its turn, or requeues it if it would overtake an earlier, requeued one. */
  run(key: string, delivery: Delivery, work: LaneWork): Promise<SettlementTerminal>
  /** The subscription was lost: unsettled deliveries will be redelivered, here or to another instance. */
  lost(): void
  /** Requeues all waiting deliveries. */
  cut(): void
}

/** Returns the lane of a delivery; each lane is handled sequentially. */
export type LaneOf = (delivery: Delivery) => string | undefined

/**
 * The lane under `preserveOrder`: the partition, else the ordering key, else one lane shared by all other deliveries.
 */
export function strictLaneOf(delivery: Delivery): string {
  return delivery.partition ?? orderingKeyOf(delivery) ?? ''
}

/**
 * The ordering key from the header, else the broker's key, group or session. Read before validation, so only plain text
 * counts; malformed headers are rejected later.
 */
export function orderingKeyOf({ message }: Pick<Delivery, 'message'>): string | undefined {
  const header = findHeader(message.headers, wireHeaders.orderingKey)
  const own = header === undefined ? undefined : textOf(header)?.trim()
  const key = own === undefined || own === '' ? message.orderingKey : own
  return key === '' ? undefined : key
}

/** Like {@link orderingKeyOf}, but the key that `contractOf` names for a foreign message comes before the broker's. */
export function orderingKeysBy(
  contractOf: ContractOf | undefined,
  maxMessageBytes = 0,
): typeof orderingKeyOf {
  if (contractOf === undefined) return orderingKeyOf
  return (delivery) => {
    if (isOversize(delivery.message, maxMessageBytes)) return orderingKeyOf(delivery)
    try {
      return orderingKeyOf({ message: recognize(delivery.message, contractOf) })
    } catch {
      // `contractOf` is called again when the delivery is handled, and the error is reported then.
      return orderingKeyOf(delivery)
    }
  }
}
