/** A bound that becomes safe after a scan that starts once every transaction before `xid` has ended. */
export interface Mark {
  readonly value: number
  readonly xid: number
}

/** The starting state of a scan; passed back with its result. */
export interface ScanTicket {
  /** Where the scan starts. */
  readonly start: number
  /** The point that an earlier scan reached, if it is not a stored position yet. */
  readonly candidate: number | undefined
}

/** The result of a scan. */
export interface ScanReport {
  /** The point that the scan reached. */
  readonly value: number
  /** Rows that it leased, or may have passed. */
  readonly leased: number
  /**
   * The scan's transaction id, if it had one. Every transaction that began writing before the scan has a smaller id.
   */
  readonly xid: number | undefined
  /** Every transaction before this one had ended when the scan began. */
  readonly xmin: number
}

interface Position extends Mark {
  /** Total rows leased when this position was stored. */
  readonly leased: number
}

/** How far a scan goes back to find late commits; older ones are left to the sweep. */
export interface Lookback {
  readonly rows: number
  readonly scans: number
}

/** Leased rows soon are dead index entries, which cost little. The rows of a tenant at its limit stay, and each scan fetches them. */
export const lookbacks: Readonly<Record<'ordinary' | 'tenantLimits', Lookback>> = {
  ordinary: { rows: 20_000, scans: Infinity },
  tenantLimits: { rows: 500, scans: 10 },
}

/**
 * Tracks where scans start, so that they skip the dead index entries below. A transaction that commits late adds rows
 * below the point that scans have passed. Any such transaction got its id before the next scan did, because ids are
 * assigned before places in the line; so the point a scan reached is stored with the next scan's transaction id. Once all
 * transactions before that id have ended, one more scan from below finds their rows, and later scans start at that
 * point. (A snapshot's xmax cannot serve as that id: it follows the last transaction that ended, and younger ones may
 * be running.) If a transaction stays open for long, scans start a bounded number of rows back, and the sweep finds the
 * rest.
 */
export class ScanPositions {
  readonly #positions: Position[] = [{ value: 0, xid: 0, leased: 0 }]
  #candidate: number | undefined
  #leased = 0
  #xmin = 0
  readonly #lookback: Lookback

  /** Starts at the beginning of the line. */
  constructor(lookback: Lookback = lookbacks.ordinary) {
    this.#lookback = lookback
  }

  /** No row can appear below this point. */
  get safe(): number {
    return this.#positions[0]?.value ?? 0
  }

  /** Where the next scan starts. */
  get start(): number {
    const { safe } = this
    if ((this.#positions[1]?.xid ?? Infinity) <= this.#xmin) return safe
    const near = this.#positions.find(({ leased }) => this.#leased - leased <= this.#lookback.rows)
    return (near ?? this.#positions.at(-1))?.value ?? safe
  }

  /** Starts a scan. */
  begin(): ScanTicket {
    return { start: this.start, candidate: this.#candidate }
  }

  /** Records the result of a scan. */
  end(ticket: ScanTicket, report: ScanReport): void {
    const { value, leased, xid, xmin } = report
    const isFromBelow = ticket.start <= this.safe
    while (isFromBelow) {
      const next = this.#positions[1]
      if (next === undefined || next.xid > xmin || next.value > value) break
      this.#positions.shift()
    }
    const last = this.#positions.at(-1)?.value ?? 0
    if (xid !== undefined && ticket.candidate !== undefined && ticket.candidate > last) {
      this.#positions.push({ value: ticket.candidate, xid, leased: this.#leased })
    }
    this.#leased += Math.max(leased, this.#lookback.rows / this.#lookback.scans)
    this.#candidate = Math.max(this.#candidate ?? 0, value)
    this.#xmin = Math.max(this.#xmin, xmin)
    if (this.#positions.length > 256) this.#thin()
  }

  /** Keeps every second position, the first and the last. */
  #thin(): void {
    const end = this.#positions.length - 1
    const kept = this.#positions.filter((_, index) => index % 2 === 0 || index === end)
    this.#positions.splice(0, this.#positions.length, ...kept)
  }
}

/**
 * A lower bound on live rows, found by scans from below. A scan's result becomes safe once all transactions that were
 * writing at the time have ended and one more scan has seen their rows.
 */
export class SafeMark {
  #safe: number
  #pending: Mark | undefined

  /** `initial` must already be a safe bound. */
  constructor(initial: number) {
    this.#safe = initial
  }

  /** Where the next scan starts. */
  get value(): number {
    return this.#safe
  }

  /**
   * Records the result of a scan from {@link SafeMark.value}; all transactions before `xmin` had ended when it began.
   */
  advance(mark: Mark, xmin: number): void {
    if (this.#pending !== undefined && this.#pending.xid <= xmin) {
      this.#safe = Math.min(this.#pending.value, mark.value)
      this.#pending = undefined
    }
    this.#pending ??= mark
  }
}
