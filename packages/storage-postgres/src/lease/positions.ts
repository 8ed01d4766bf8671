/** Which transactions had ended at some moment. */
export interface Snapshot {
  /** None from this id on had. */
  readonly xmax: number
  /** Of the smaller ids, only these had not. */
  readonly open: readonly number[]
}

/** A column for {@link readSnapshot}. The functions that its statement calls see at least the same commits. */
export const snapshotColumn = 'pg_current_snapshot()::text'

/** Parses the text of a `pg_snapshot`. */
export function readSnapshot(text: string | null | undefined): Snapshot {
  const [, xmax = 0, ...open] = text?.match(/\d+/gu)?.map(Number) ?? []
  return { xmax, open }
}

function hasEnded(xid: number, { xmax, open }: Snapshot): boolean {
  return xid < xmax && !open.includes(xid)
}

/** The id of no transaction. It has ended in every snapshot. */
const nobody = 0

/** The starting state of a scan; passed back with its result. */
export interface ScanTicket {
  /** Where the scan starts, unless one of the writers has ended. */
  readonly start: number
  /** By transaction id, the point to which the scan goes back if that transaction has ended. */
  readonly writers: ReadonlyMap<number, number>
  /** The point that an earlier scan reached, if it is not a stored position yet. */
  readonly candidate: number | undefined
}

/** Passes values to a function. A ticket becomes the start of its scan, so the first scan after a late commit finds its rows. */
export function callArguments(given: readonly unknown[]): {
  readonly list: string
  readonly values: unknown[]
} {
  const values = [...given]
  const list = given.map((value, index) => {
    const parameter = `$${String(index + 1)}`
    if (!isTicket(value)) return parameter
    const { start, writers } = value
    values[index] =
      writers.size === 0 ? start : JSON.stringify({ [nobody]: start, ...Object.fromEntries(writers) })
    return writers.size === 0
      ? parameter
      : `(select min(w.value::bigint) from json_each_text(${parameter}::text::json) w
        where pg_visible_in_snapshot(w.key::xid8, pg_current_snapshot()))`
  })
  return { list: list.join(', '), values }
}

function isTicket(value: unknown): value is ScanTicket {
  return typeof value === 'object' && value !== null && 'writers' in value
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
  /** The snapshot of the statement that got the ticket. */
  readonly snapshot: Snapshot
}

interface Point {
  readonly value: number
  /** Total rows leased when it was stored. */
  readonly leased: number
}

/** No transaction from `xid` on writes below this point. */
interface Position extends Point {
  readonly xid: number
}

/** How far a scan goes back to find a late commit; older ones are left to the sweep. */
export interface Lookback {
  readonly rows: number
  readonly scans: number
}

/** A scan goes back whenever a long transaction ends. It then reads dead index entries, or fetches all rows of a tenant at its limit. */
export const lookbacks: Readonly<Record<'ordinary' | 'tenantLimits' | 'unlimited', Lookback>> = {
  ordinary: { rows: 20_000, scans: Infinity },
  tenantLimits: { rows: 500, scans: 10 },
  unlimited: { rows: Number.MAX_SAFE_INTEGER, scans: Infinity },
}

/**
 * Tracks where scans start, so that they skip the dead index entries below. A transaction that commits late adds rows
 * below the point that scans have passed. Any such transaction got its id before the next scan did, because ids are
 * assigned before places in the line; so the point a scan reached is stored with the next scan's transaction id. (A
 * snapshot's xmax cannot serve as that id: it follows the last transaction that ended, and younger ones may be running.)
 * After one more scan, later scans start at that point. The transactions before that id that are still open keep the
 * previous position, to which scans go back when they have ended. Until then they cost nothing.
 */
export class ScanPositions {
  #position: Position = { value: 0, xid: 0, leased: 0 }
  readonly #next: Position[] = []
  /** The transactions that may have unseen rows below the position. Those that ended beyond the lookback count as `nobody`. */
  readonly #writers = new Map<number, Point>()
  #candidate: number | undefined
  #leased = 0
  readonly #lookback: Lookback

  /** Starts at the beginning of the line. */
  constructor(lookback: Lookback = lookbacks.ordinary) {
    this.#lookback = lookback
  }

  /** Starts a scan. */
  begin({ rows }: Lookback = this.#lookback): ScanTicket {
    const writers = new Map<number, number>()
    for (const [xid, { value, leased }] of this.#writers)
      if (this.#leased - leased <= rows) writers.set(xid, value)
    return { start: this.#position.value, writers, candidate: this.#candidate }
  }

  /** Records the result of a scan. */
  end(ticket: ScanTicket, report: ScanReport): void {
    const { value, leased, xid } = report
    this.#followWriters(ticket, report)
    this.#advance(report)
    const last = this.#next.at(-1) ?? this.#position
    if (xid !== undefined && ticket.candidate !== undefined && ticket.candidate > last.value)
      this.#next.push({ value: ticket.candidate, xid, leased: this.#leased })
    this.#leased += Math.max(leased, this.#lookback.rows / this.#lookback.scans)
    this.#candidate = Math.max(this.#candidate ?? 0, value)
  }

  /** Moves the writers that have ended along with the scan, and forgets them when they reach the position. */
  #followWriters(ticket: ScanTicket, { value, snapshot }: ScanReport): void {
    let { start } = ticket
    for (const [xid, from] of ticket.writers) if (hasEnded(xid, snapshot)) start = Math.min(start, from)
    for (const [xid, point] of [...this.#writers]) {
      if (!hasEnded(xid, snapshot)) continue
      if (start > point.value) {
        const missed = this.#writers.get(nobody) ?? point
        this.#writers.delete(xid)
        this.#writers.set(nobody, missed.value < point.value ? missed : point)
      } else if (value < this.#position.value)
        this.#writers.set(xid, { value: Math.max(point.value, value), leased: this.#leased })
      else this.#writers.delete(xid)
    }
  }

  #advance({ value, snapshot }: ScanReport): void {
    for (let [next] = this.#next; next !== undefined; [next] = this.#next) {
      if (next.xid > snapshot.xmax || next.value > value) return
      for (const xid of snapshot.open)
        if (xid < next.xid && !this.#writers.has(xid)) this.#writers.set(xid, this.#position)
      this.#position = next
      this.#next.shift()
    }
  }
}
