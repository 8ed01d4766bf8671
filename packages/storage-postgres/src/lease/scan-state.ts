import type { PriorityTurns } from '@litebus/core/internal'
import type { DecodedLease } from './decode-leased.ts'
import { filterArguments, lineArguments, type LeaseContext, type LineRequest } from './lease-context.ts'
import { lookbacks, ScanPositions, type Lookback, type ScanTicket } from './positions.ts'
import { TenantRotation } from './tenant-rotation.ts'

/**
 * How far, in microseconds, the scan position may lag before a scan explicitly requests a transaction id.
 *
 * The position is the time at which scans of the queue's index start, in order to skip finished rows. It can advance
 * only after a scan that had a transaction id. That id is an upper bound for the ids of the transactions that may
 * still commit earlier rows (`positions.ts`). A scan that leases nothing gets no id by itself, so the position of an
 * idle process falls behind.
 */
const idleLeadMicros = 2_000_000

/** Where each of the index scans of one lease call starts, and what was known when the call began. */
interface ScanTickets {
  /**
   * The object in which the lease call records how far its scans have advanced. It is the value that
   * `ScanState.passed` had when the call began. After a failover, `ScanState` switches to a new object, so a late
   * result from the old server cannot affect scans on the new one.
   */
  readonly passed: PassedRows
  readonly line: ScanTicket
  readonly unscoped: ScanTicket
  readonly wakeUps: ScanTicket
  /** The server state that was known when the lease call began. */
  readonly progress: DatabaseProgress
  readonly needsXid: boolean
}

/**
 * The server's identity, and two values that only increase on it: its clock in microseconds, and the last value of
 * the PostgreSQL sequence that numbers messages.
 */
interface DatabaseProgress {
  /** Empty before the first lease call. */
  readonly server: string
  readonly now: number
  readonly sequence: number
}

/**
 * How far the lease scans have advanced on one database server, for one filter (the contracts and tenants that a lease
 * call asks for). Each `ScanPositions` holds a position: the point in an index at which the next scan starts.
 * `positions.ts` explains how it moves.
 */
export class PassedRows {
  readonly line: ScanPositions
  /** With `fairTenants`, the position among the rows without a tenant. */
  readonly unscoped: ScanPositions = new ScanPositions()
  /** With tenant limits, the tenants that have due rows. */
  readonly rotation: TenantRotation = new TenantRotation()
  /** With tenant limits, where the next search for tenants with newly due rows starts. */
  readonly arrivals: ScanPositions = new ScanPositions(lookbacks.tenantLimits)
  /**
   * `arrivedSequence` is the value that the PostgreSQL sequence for messages had at the last search for tenants. The
   * current value minus this one is roughly the number of rows that have arrived since. `isSwept` tells whether a
   * sweep has run since that search.
   */
  arrivedSequence = 0
  isSwept = false
  /**
   * The point in the index at which sweeps start. Ordinary scans (`line`) move past leased rows, but this
   * point stays below them, so that a sweep finds those rows if their leases are lost.
   */
  readonly low: ScanPositions = new ScanPositions(lookbacks.unlimited)
  /**
   * The position at which the next scan of the group's wake-ups starts. A wake-up is a record saying that a waiting
   * workflow may be able to continue. Wake-ups are ordered by the id of the transaction that wrote them.
   */
  readonly wakeUps: ScanPositions = new ScanPositions(lookbacks.unlimited)
  /** The latest server state that a lease call has reported. */
  progress: DatabaseProgress = { server: '', now: 0, sequence: 0 }

  /** The first scans start at the beginning of their indexes. */
  constructor(lookback: Lookback) {
    this.line = new ScanPositions(lookback)
  }
}

/**
 * What this process remembers between the lease calls for one line (the rows of one group and priority) and
 * one filter (the contracts and tenants that a call asks for). Each filter has its own state, because each skips
 * different rows.
 */
export class ScanState {
  /** Where the next scans start on the current server. */
  passed: PassedRows
  /** With `fairTenants`, the tenant that had the last turn. */
  lastTenant = ''
  /**
   * The sequence numbers of the suspects that ordinary lease calls have skipped, because each has to be
   * leased alone.
   */
  suspects: readonly string[] = []
  nextSweepMs = 0
  /** How long the last sweep took. */
  sweptInMs = 0
  nextRepairMs = 0
  /**
   * Where the next repair pass continues: the lane id of the last ordering key that was checked. A repair pass
   * is part of some sweeps. It checks a limited number of ordering keys for a first row that is hidden from
   * scans by mistake, and makes that row visible again.
   */
  repairCursor = ''
  readonly #lookback: Lookback

  /** The first scans start at the beginning of their indexes. */
  constructor(lookback: Lookback = lookbacks.ordinary) {
    this.#lookback = lookback
    this.passed = new PassedRows(lookback)
  }

  /** Returns where each scan of a new lease call starts. Pass the result to `learn` after the call. */
  begin(): ScanTickets {
    const { passed } = this
    const line = passed.line.begin()
    const needsXid = (line.candidate ?? 0) - line.start > idleLeadMicros
    return {
      passed,
      line,
      unscoped: passed.unscoped.begin(),
      wakeUps: passed.wakeUps.begin(),
      progress: passed.progress,
      needsXid,
    }
  }

  /**
   * Records the result of a lease call. If the server has changed, or its clock or sequence has gone
   * backwards, returns false, and makes the next scans start at the beginning of their indexes again.
   */
  learn(tickets: ScanTickets, leased: DecodedLease): boolean {
    const { header, envelopes, server, snapshot } = leased
    const { passed, progress } = tickets
    const { now, sequence } = header
    const isOther = progress.server !== '' && server !== progress.server
    if (isOther || now < progress.now || sequence < progress.sequence) {
      // After a failover to a standby that was lagging, or after the clock was set back, finished rows may be
      // queued again, and new rows may appear in the part of the index that scans have already passed.
      if (this.passed === passed) this.passed = new PassedRows(this.#lookback)
      return false
    }
    passed.progress = {
      server,
      now: Math.max(now, passed.progress.now),
      sequence: Math.max(sequence, passed.progress.sequence),
    }
    this.lastTenant = header.tenant ?? this.lastTenant
    // Estimates how many rows this scan has moved past. Besides the rows that it leased, these include rows leased by
    // other processes and rows excluded by its filter. So the estimate also uses the growth of the message sequence.
    const rows = Math.max(envelopes.length, sequence - progress.sequence)
    const report = { xid: header.xid ?? undefined, snapshot, leased: rows }
    passed.line.end(tickets.line, { ...report, value: header.front })
    passed.wakeUps.end(tickets.wakeUps, {
      ...report,
      value: Math.min(header.firstWakeUp ?? Infinity, snapshot.xmax),
    })
    if (header.unscopedFront !== null)
      passed.unscoped.end(tickets.unscoped, { ...report, value: header.unscopedFront })
    return true
  }
}

/** The scan states of a group, one for each combination of priority, filter and tenant limits. */
export class ScanStates {
  readonly #states = new Map<string, ScanState>()

  /** The state for the filter of a request. */
  of(request: LineRequest): ScanState {
    const key = JSON.stringify([filterArguments(request), lineArguments(request)])
    const known = this.#states.get(key)
    if (known !== undefined) return known
    // Filters come from the configuration, so there are few. The limit only protects against filters that are
    // generated at run time.
    if (this.#states.size >= 192) this.#states.clear()
    const state = new ScanState(
      request.tenantLimits === undefined ? lookbacks.ordinary : lookbacks.tenantLimits,
    )
    this.#states.set(key, state)
    return state
  }
}

/** The leasing state of one group. */
export interface Leasing {
  readonly context: LeaseContext
  readonly states: ScanStates
  readonly priorities: PriorityTurns
  /** Whether rows with an ordering key have been leased, so that the end of a lease may make another row ready. */
  usesKeys: boolean
  /**
   * Whether this process has written a delayed row of the group in a caller's transaction. No notification is
   * sent for a delayed row, so only a poll after the commit reveals when the row is due. The transaction may be
   * a handler's, which commits when the handler succeeds. So once this flag is set, each success is reported to
   * the group's work signal, which can then start a poll.
   */
  usesDelays?: boolean
  hasWaitingUntilMs: number
  usesPrioritiesUntilMs: number
}
