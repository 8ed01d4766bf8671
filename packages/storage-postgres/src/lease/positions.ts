/*
 * Scan positions: where a search for due rows starts.
 *
 * Problem. PostgreSQL keeps the index entries of deleted rows until a vacuum removes them. A scan that always
 * began at the first entry would read all of those again, so a scan should begin where earlier scans have
 * ended. But that alone would miss rows, because a transaction can insert a row, and commit only after scans have
 * passed it. So this process remembers such open transactions, and scans go back when one of them ends.
 *
 * Terms.
 * - The place of a row is its key in the scanned index. For a message, that is the time in microseconds at
 *   which it became ready. For a wake-up (a note that a waiting workflow may be able to continue), it is the id
 *   of the transaction that wrote it.
 * - Each scan reports the place that it has reached: it saw no waiting row below that place.
 * - The position is the place at which scans normally start. It is kept in this process, and only increases.
 * - The candidate is the proposed next position: a place that a scan has reached. It is adopted once we know every
 *   open transaction that could still commit a row below the candidate.
 * - A writer is a transaction that was still open when the position moved, and so may have rows below the position.
 *   For each writer, the position from before that move is saved. When the writer ends, scans temporarily start at the
 *   saved position, while the current position stays unchanged.
 * - The lookback is the maximum distance that an ordinary scan goes back, measured in rows (20,000 by default). If a
 *   writer's saved position lies further back, its rows are left to the sweep (`sweep.ts`). Besides ending expired
 *   leases, that periodic statement recovers rows that scans have missed. The sweep has its own position, and the
 *   lookback does not apply to it.
 *
 * Advancing the position takes three scans:
 * 1. A scan reaches a place, which becomes the candidate.
 * 2. A later scan reports its own transaction id. That id is a bound: any transaction with a row below the
 *    candidate has a smaller id. The reason is that places grow with time, and a transaction gets its id before
 *    its rows get their places. So a transaction that gets its id after this scan cannot write below the candidate.
 *    (The `xmax` of a snapshot cannot serve as this bound. It is one more than the highest id that has ended, and
 *    transactions with higher ids may be running.)
 * 3. A third scan again finds no waiting row below the candidate, which then becomes the position. Its snapshot
 *    divides the transactions with ids below the bound into two kinds. Some have ended, so the third scan has seen
 *    their rows. The others are still open, and become writers.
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
 *
 * Limits.
 * - A process has one position for each filter. A new process or filter starts at the beginning of the line, so its
 *   first few calls also read the rows that the filter excludes.
 * - With tenant limits, a scan goes back by at most 500 rows or ten scans.
 * - The position of a busy ordering key among its own rows is in the table `…_lane`. It moves only when all older
 *   transactions have ended.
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
 * A dummy transaction id, which every snapshot treats as ended.
 *
 * This process keeps a map from transaction ids to index keys. Once a transaction in that map has ended, scans go
 * back to its key to find the rows that it has committed. An entry with the dummy id makes scans go back without
 * waiting for any transaction to end.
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
   * The highest index key that any scan had reached when this ticket was issued. It is a candidate for a future
   * `start`. It cannot be used yet, because open transactions may still commit rows below it. Finding those
   * transactions takes two scans, because a snapshot lists only the open transactions that are older than the newest
   * ended one. So the first scan takes a transaction id, which is higher than theirs, and commits. The second scan's
   * snapshot then lists all of them that are still open.
   */
  readonly candidate: number | undefined
}

/**
 * Builds the argument list and the parameter values for the call of an SQL function.
 *
 * A {@link ScanTicket} among the values becomes an SQL expression for the index key at which the scan starts.
 * Normally that is the ticket's `start`. But the transactions in the ticket's `writers` may have inserted rows
 * below `start`. If any of them has ended, the expression yields the lowest key that was recorded for an ended
 * writer. The expression uses the statement's own snapshot, so the very first scan after a writer's commit
 * finds that writer's rows.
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
   * Roughly how many rows the scan has passed: rows that it leased, rows leased by other processes, and rows excluded
   * by the filter. The sum over several scans measures how far they have advanced. {@link Lookback} uses that measure
   * to limit how far a scan goes back for rows that were committed late.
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
 * An index key at which scans can start. Any row that may still appear below this key comes from a transaction with an
 * id lower than `xid`.
 */
interface Position extends Point {
  readonly xid: number
}

/**
 * Limits how far back a scan may start in order to find rows that were committed late, that is, after earlier
 * scans had passed them. With `{ rows: 500, scans: 10 }`, a scan reads again at most the last 500 rows, and at
 * most the range that the last 10 scans have covered.
 *
 * Rows that lie further back are left to the periodic sweep. Besides ending expired leases, the sweep recovers rows
 * that were committed late, and it has no such limit.
 */
export interface Lookback {
  readonly rows: number
  readonly scans: number
}

/**
 * How far back each kind of scan may start. A long transaction can commit rows that scans have already passed, so the
 * next scan goes back and rereads that part of the index. Normally that part holds only dead index entries, which are
 * cheap to skip. With tenant limits, the scan also has to fetch the waiting rows of tenants that are at their limits.
 * That costs more, so the lookback with tenant limits is much shorter.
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
   * The transactions that may have rows below `#position` (the writers). Each transaction id maps to the point in
   * the index to which a scan has to go back to find those rows.
   *
   * Sometimes a writer has ended, but the scan did not go back to its point, for example because the point was too
   * far back. A later scan still needs the point, but not the id. The entries of such writers are merged under the
   * dummy id 0 (`nobody`), with the lowest of their points.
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
   * Returns a ticket that says where a new scan starts. A transaction that was open during earlier scans (a writer)
   * may commit rows below that point. So for each writer, the ticket records an earlier start point. If that writer
   * has ended, the scan starts at the earlier point.
   *
   * Writers whose points lie more than `rows` rows back are left out. Their rows are found by a scan that looks
   * further back, or by the sweep.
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
   * After a scan, records how much remains to be searched for rows that were committed late.
   *
   * Scans cannot see uncommitted rows, so `#position`, where scans start, may move past such rows. For each
   * transaction that was open then, `#writers` keeps the lowest index key (`point`) at which it may have written.
   * Once that transaction has ended, the range from `point` to `#position` has to be scanned again:
   *
   * - If this scan covered the whole range, the entry is deleted.
   * - If it covered only the lower part of the range, `point` moves up to the key that the scan has reached.
   * - If it began at a key above `point`, it may have missed rows, so `point` is kept for a later scan. The
   *   transaction's id no longer matters, so all such entries are merged under the dummy id `nobody`.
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
