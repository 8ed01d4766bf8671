/*
 * Scan positions: where a search for due rows starts.
 *
 * Problem. PostgreSQL keeps the index entries of deleted rows until a vacuum removes them. A scan that always
 * began at the first entry would read all of those again, so a scan should begin where earlier scans have
 * ended. But that alone would miss rows, because a transaction can insert a row, and commit only after scans
 * have passed it.
 *
 * Terms.
 * - The place of a row is its key in the scanned index. For a message, that is the time in microseconds at
 *   which it became ready. For a wake-up, it is the id of the transaction that wrote it.
 * - Each scan reports the place that it has reached: it saw no waiting row below that place.
 * - The position is the place at which scans start. It is kept in this process, and only increases.
 * - A writer is a transaction that was still open when the position moved, and so may have rows below the
 *   position. It is remembered together with the previous position.
 * - The lookback limits how far an ordinary scan goes back for a writer. It is measured in rows, and not in
 *   time: by default, a scan goes back only if scans have passed at most 20,000 rows since the writer's
 *   previous position was recorded. Older rows are left to the sweep (`sweep.ts`), which has a position of
 *   its own, without such a limit.
 *
 * The position moves in three scans:
 * 1. A scan reaches a place, which becomes the candidate.
 * 2. A later scan reports its own transaction id. Every transaction gets its id before its rows get their
 *    places, so each transaction that can still commit a row below the candidate has a smaller id than this
 *    scan. (The `xmax` of a snapshot cannot serve as this bound. It is one more than the highest id that has
 *    ended, and transactions with higher ids may be running.)
 * 3. A third scan again finds no waiting row below the candidate, which then becomes the position. Each
 *    transaction with a smaller id than the second scan has either ended, so that the third scan has seen its
 *    rows, or is still open, and becomes a writer.
 *
 * Invariant. Each row below the position has been seen by a scan, belongs to a remembered writer, or is left
 * to the sweep.
 *
 * Example. The position is 100. Transaction 700 inserts a row at place 150, and stays open.
 * - The first scan cannot see that row, and reaches 200. The second scan runs as transaction 705.
 * - The snapshot of the third scan shows that 700 is still open. The position moves to 200, and 700 is
 *   remembered with 100. For as long as 700 stays open, scans start at 200, so a long transaction costs
 *   nothing.
 * - Transaction 700 commits. The next scan finds in its own snapshot that 700 has ended, starts at 100, and
 *   leases the row. Once a scan from there reaches 200 again, 700 is forgotten.
 */

/** A snapshot of PostgreSQL, which tells which transactions had ended when it was taken. */
export interface Snapshot {
  /** Transactions with this id or a higher one had not ended yet. */
  readonly xmax: number
  /** The ids below `xmax` of the transactions that had not ended yet. */
  readonly open: readonly number[]
}

/**
 * An SQL column with the snapshot of its statement, for {@link readSnapshot}. A function that the statement
 * calls sees all commits in this snapshot, and possibly later ones.
 */
export const snapshotColumn = 'pg_current_snapshot()::text'

/** Parses the text of a `pg_snapshot`. */
export function readSnapshot(text: string | null | undefined): Snapshot {
  const [, xmax = 0, ...open] = text?.match(/\d+/gu)?.map(Number) ?? []
  return { xmax, open }
}

function hasEnded(xid: number, { xmax, open }: Snapshot): boolean {
  return xid < xmax && !open.includes(xid)
}

/**
 * A dummy transaction id, for a starting point of scans that does not depend on the end of any transaction.
 * Every snapshot treats this id as ended.
 */
const nobody = 0

/** Tells a scan where to start. It is passed back to {@link ScanPositions.end} with the result. */
export interface ScanTicket {
  /**
   * The index key at which the scan starts. If one of the `writers` has ended, the scan starts further back.
   */
  readonly start: number
  /**
   * The writers, that is, the transactions that were still open when `start` moved forward, and so may have
   * rows below it. Each transaction id maps to the index key to which the scan goes back if that transaction
   * has ended.
   */
  readonly writers: ReadonlyMap<number, number>
  /**
   * The highest index key that earlier scans had reached when this scan began. Later scans may start there.
   */
  readonly candidate: number | undefined
}

/**
 * Builds the argument list and the parameter values for the call of an SQL function. A {@link ScanTicket}
 * among the values becomes an expression for the start of the scan. That expression checks in the statement's
 * own snapshot which of the ticket's `writers` (transactions that may have inserted rows below its `start`)
 * have ended, and goes back for those. So the very first scan after such a late commit finds its rows.
 */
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
  /** The index key that the scan has reached: it saw no waiting row with a lower key. */
  readonly value: number
  /**
   * The number of rows that the scan has leased or may have skipped. The limit on how far later scans go back
   * for a late commit ({@link Lookback}) is measured in these rows.
   */
  readonly leased: number
  /**
   * The transaction id of the scan, or undefined if it got none. Every transaction that began writing before
   * the scan has a smaller id.
   */
  readonly xid: number | undefined
  /** The snapshot of the scan's statement. */
  readonly snapshot: Snapshot
}

interface Point {
  readonly value: number
  /** The running total of {@link ScanReport.leased} when this point was recorded. */
  readonly leased: number
}

/**
 * An index key at which scans can start, with a bound: no transaction with the id `xid` or a higher one
 * writes rows below this key.
 */
interface Position extends Point {
  readonly xid: number
}

/**
 * How far a scan goes back for rows that were committed after earlier scans had passed them. It goes back
 * at most `rows` rows, and no further than where scans started `scans` scans ago. Rows that lie further back
 * are left to the sweep.
 */
export interface Lookback {
  readonly rows: number
  readonly scans: number
}

/**
 * The lookback of each kind of scan. Going back happens whenever a long transaction ends, and reads the dead
 * index entries on the way. With tenant limits, going back also fetches all waiting rows of the tenants that
 * are at their limits, so the lookback is much shorter.
 */
export const lookbacks: Readonly<Record<'ordinary' | 'tenantLimits' | 'unlimited', Lookback>> = {
  ordinary: { rows: 20_000, scans: Infinity },
  tenantLimits: { rows: 500, scans: 10 },
  unlimited: { rows: Number.MAX_SAFE_INTEGER, scans: Infinity },
}

/**
 * Remembers where one kind of scan starts in its index (the position), and which open transactions may still
 * commit rows below that point (the writers). The top of this file explains both.
 */
export class ScanPositions {
  #position: Position = { value: 0, xid: 0, leased: 0 }
  readonly #next: Position[] = []
  /**
   * The writers by transaction id, each with the point to which scans go back. Writers that have ended
   * without a scan going back for them are merged into one entry under `nobody`.
   */
  readonly #writers = new Map<number, Point>()
  #candidate: number | undefined
  #leased = 0
  readonly #lookback: Lookback

  /** The first scan starts at the beginning of the index. */
  constructor(lookback: Lookback = lookbacks.ordinary) {
    this.#lookback = lookback
  }

  /**
   * Returns where a new scan starts. The ticket lists the writers, each with the point to which the scan goes
   * back once that writer has ended. A writer is left out if scans have passed more than `rows` rows since
   * its point was recorded.
   */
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

  /**
   * Updates the remembered transactions (`#writers`) that have ended. Each has a point to which scans go back
   * to find its rows.
   *
   * - If this scan went back that far, the point moves up to where the scan has stopped. Once that point is
   *   at or beyond the normal start of scans (`#position`), the transaction is forgotten.
   * - Otherwise the point is kept for a later scan, under the dummy transaction id `nobody`.
   */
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
