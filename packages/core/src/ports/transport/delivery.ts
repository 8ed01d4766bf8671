import type { InboundMessage } from './transport-message.ts'

/**
 * The result of a settlement call.
 *
 * - `settled`: the broker has it, as far as the protocol can tell.
 * - `notSent`: refused locally while the channel is still open; the delivery can still be settled.
 * - `unknown`: it may have reached the broker; it cannot be settled again, and may be redelivered.
 * - `revoked`: nothing was sent, because an earlier call settled the delivery or may have, or because its channel,
 *   session or assignment is gone.
 */
export type SettlementResult = 'settled' | 'notSent' | 'unknown' | 'revoked'

/** Options for requeuing a delivery. */
export interface ReturnOptions {
  /** Delay before it is delivered again; transports without native delays wait that long before requeuing. */
  readonly delayMs?: number
  /** Attempts made so far, for transports that carry them across a return. */
  readonly attempt?: number
  /** First failure, for transports that carry it across a return. */
  readonly firstFailureAt?: Date
  /** Called when the requeue has been sent, before the broker responds: from then on the message may be redelivered. */
  readonly onSent?: () => void
}

/**
 * One delivery. It can be settled only once: after a call that may have reached the broker, later calls send nothing.
 * None of the calls rejects.
 */
export interface Delivery {
  /** The message. */
  readonly message: InboundMessage
  /** Id under which the broker delivers it, stable over redeliveries, where there is one. */
  readonly deliveryId?: string
  /**
   * Identifies the message where `deliveryId` cannot: a republished message gets a new delivery id, and a recreated log
   * reuses the ids of the old one. @defaultValue deliveryId
   */
  readonly identity?: string
  /** The identity that an earlier version of the transport may have reported for this message. */
  readonly formerIdentity?: string
  /** True if the source keeps the message under `deliveryId` for a while after settlement, as a log does. */
  readonly staysReadable?: boolean
  /** True when the broker says that it was delivered before. This does not tell whether it was processed. */
  readonly redelivered: boolean
  /** Number of deliveries, starting at 1, if the broker counts them. */
  readonly deliveryCount?: number
  /** Its partition, if the source has several; ordering then applies to the whole partition. */
  readonly partition?: string
  /** Attempts carried by the transport across returns. */
  readonly attempt?: number
  /** First failure carried by the transport across returns. */
  readonly firstFailureAt?: Date
  /** Acks the message, removing it from its source. */
  accept(): Promise<SettlementResult>
  /** Requeues the message for redelivery. */
  returnToQueue(options?: ReturnOptions): Promise<SettlementResult>
  /** Removes the message from its source as failed; the broker dead-letters it if configured to. */
  discard(options: { readonly reason: string }): Promise<SettlementResult>
  /** Extends the time for which it may be held, where the broker limits it. */
  extend?(holdMs: number): Promise<void>
  /**
   * Whether this delivery's lock or visibility timeout is known to be lost, so that another consumer may have the
   * message. Absent if deliveries are only lost together, which the subscription's `onRevoked` reports. On an ordered
   * source, later deliveries of the same key are lost with it, or not handed out.
   */
  isLost?(): boolean
}
