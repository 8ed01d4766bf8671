/**
 * How a delivery ended, also the outcomes of `litebus.consumer.settlements`.
 *
 * - `acked`: handled and accepted at the broker.
 * - `acked_retry`, `acked_dead_letter`: a copy was confirmed, then the original accepted.
 * - `returned`: requeued for redelivery.
 * - `discarded`: taken off its source without a copy, by policy or by a native dead letter.
 * - `pending_redelivery`: the delivery was revoked before a settlement was sent; the broker delivers it again.
 * - `unresolved`: a settlement or copy may have reached the broker, and the result is unknown.
 */
export type SettlementTerminal =
  | 'acked'
  | 'acked_retry'
  | 'acked_dead_letter'
  | 'returned'
  | 'discarded'
  | 'pending_redelivery'
  | 'unresolved'

/** Terminals after which the broker delivers the message again. */
export const wentBack: ReadonlySet<SettlementTerminal> = new Set([
  'returned',
  'pending_redelivery',
  'unresolved',
])

/** Deliveries by terminal. `deliveries` is always the sum of the terminals and `inFlight`. */
export type SettlementCounts = Readonly<Record<SettlementTerminal, number>> & {
  /** Deliveries taken. */
  readonly deliveries: number
  /** Deliveries without a terminal yet. */
  readonly inFlight: number
}

/** Counts each delivery exactly once: as in flight, or under its terminal. */
export interface SettlementLedger {
  /** Counts a new delivery. The returned callback records its terminal, once. */
  open(): (terminal: SettlementTerminal) => void
  /** Counts so far. */
  readonly counts: () => SettlementCounts
}

/** Creates a ledger with all counts at zero. */
export function createLedger(
  onTerminal: (terminal: SettlementTerminal) => void = () => undefined,
): SettlementLedger {
  const terminals: Record<SettlementTerminal, number> = {
    acked: 0,
    acked_retry: 0,
    acked_dead_letter: 0,
    returned: 0,
    discarded: 0,
    pending_redelivery: 0,
    unresolved: 0,
  }
  let deliveries = 0
  let inFlight = 0
  return {
    open() {
      deliveries += 1
      inFlight += 1
      let closed = false
      return (terminal) => {
        if (closed) return
        closed = true
        inFlight -= 1
        terminals[terminal] += 1
        onTerminal(terminal)
      }
    },
    counts: () => ({ ...terminals, deliveries, inFlight }),
  }
}

/** Time limits of a stop. */
export interface StopOptions {
  /** One absolute deadline for everything, in milliseconds. @defaultValue 30 000 */
  readonly budgetMs?: number | undefined
  /** How long handlers may go on before their signal is aborted, in milliseconds. @defaultValue 80 % of the budget */
  readonly graceMs?: number | undefined
}

/** The result of a stop; created once. */
export interface DeliveryStopReport {
  /**
   * `graceful`: all handlers finished without an abort; `forced`: everything ended, some handlers only after an abort;
   * `incomplete`: something did not end within the budget, its delivery was revoked and the broker delivers it again;
   * `failed`: the subscription could not be stopped.
   */
  readonly outcome: 'graceful' | 'forced' | 'incomplete' | 'failed'
  /** True for the outcome `graceful`. */
  readonly graceful: boolean
  /** Milliseconds that the stop took. */
  readonly elapsedMs: number
  /** All deliveries by terminal. */
  readonly settlements: SettlementCounts
  /** Deliveries that were not settled in time; the broker delivers them again. */
  readonly unsettled: number
  /**
   * Ids, where present, of messages still being handled or with an unknown outcome: a cancelled handoff whose copy may
   * have reached the broker, or a settlement without a response.
   */
  readonly unresolved: readonly string[]
}
