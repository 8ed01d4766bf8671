import type { PriorityTurns } from '@litebus/core/internal'
import type { DecodedLease } from './decode-leased.ts'
import { filterArguments, lineArguments, type LeaseContext, type LineRequest } from './lease-context.ts'
import { lookbacks, ScanPositions, type Lookback, type ScanTicket } from './positions.ts'
import { TenantRotation } from './tenant-rotation.ts'

/**
 * A position advances only after a scan with a transaction id, which an idle scan does not get by itself.
 * Once idle scans are this far ahead of the position, the next scan asks for an id.
 */
const idleLeadMicros = 2_000_000

/** The tickets for all scans of one lease call. */
interface ScanTickets {
  /**
   * The scan positions when the lease call began. If they are replaced meanwhile, its result does not update
   * the new positions.
   */
  readonly passed: PassedRows
  readonly line: ScanTicket
  readonly unscoped: ScanTicket
  readonly wakeUps: ScanTicket
  /** The server state known when the lease began. */
  readonly progress: DatabaseProgress
  readonly needsXid: boolean
}

/**
 * The server's identity, and two values that only increase on it: its clock in microseconds and the message sequence.
 */
interface DatabaseProgress {
  /** Empty before the first lease. */
  readonly server: string
  readonly now: number
  readonly sequence: number
}

/** All scan positions of one filter on one server. `positions.ts` explains them. */
export class PassedRows {
  readonly line: ScanPositions
  /** With `fairTenants`, the position among the rows without a tenant. */
  readonly unscoped: ScanPositions = new ScanPositions()
  /**
   * With tenant limits, the tenants that have due rows. `arrivals` is the position up to which rows have been
   * searched for further tenants.
   */
  readonly rotation: TenantRotation = new TenantRotation()
  readonly arrivals: ScanPositions = new ScanPositions(lookbacks.tenantLimits)
  /**
   * `arrivedSequence` is the message sequence at the last search for tenants. `isSwept` tells whether a sweep
   * has run since that search.
   */
  arrivedSequence = 0
  isSwept = false
  /**
   * The position of the sweeps. Unlike `line`, it stays below leased rows too, so that a sweep finds their
   * leases if they are lost.
   */
  readonly low: ScanPositions = new ScanPositions(lookbacks.unlimited)
  /**
   * The position among the wake-ups of the group. The place of a wake-up is the id of the transaction that
   * wrote it.
   */
  readonly wakeUps: ScanPositions = new ScanPositions(lookbacks.unlimited)
  /** The latest server state that a lease has reported. */
  progress: DatabaseProgress = { server: '', now: 0, sequence: 0 }

  /** Starts at the beginning of the line. */
  constructor(lookback: Lookback) {
    this.line = new ScanPositions(lookback)
  }
}

/**
 * What this process remembers between the lease calls for one line and filter. Each filter has its own state,
 * because each skips different rows.
 */
export class ScanState {
  /** The scan positions on the current server. */
  passed: PassedRows
  /** With `fairTenants`, the tenant that had the last turn. */
  lastTenant = ''
  /** Sequences of the suspects that wait for a lease of their own. */
  suspects: readonly string[] = []
  nextSweepMs = 0
  /** How long the last sweep took. */
  sweptInMs = 0
  nextRepairMs = 0
  /**
   * The last ordering key, as a lane id, that the repair pass has checked. The next pass continues after it.
   */
  repairCursor = ''
  readonly #lookback: Lookback

  /** Starts without positions. */
  constructor(lookback: Lookback = lookbacks.ordinary) {
    this.#lookback = lookback
    this.passed = new PassedRows(lookback)
  }

  /** Returns the tickets for a new lease call. */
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
   * backwards, discards all positions and returns false.
   */
  learn(tickets: ScanTickets, leased: DecodedLease): boolean {
    const { header, envelopes, server, snapshot } = leased
    const { passed, progress } = tickets
    const { now, sequence } = header
    const isOther = progress.server !== '' && server !== progress.server
    if (isOther || now < progress.now || sequence < progress.sequence) {
      // After a failover to a standby that was lagging, or after the clock was set back, finished rows may be
      // queued again, and new rows may appear below all scan positions.
      if (this.passed === passed) this.passed = new PassedRows(this.#lookback)
      return false
    }
    passed.progress = {
      server,
      now: Math.max(now, passed.progress.now),
      sequence: Math.max(sequence, passed.progress.sequence),
    }
    this.lastTenant = header.tenant ?? this.lastTenant
    // A scan also moves past the rows that other processes lease, and those that its filter excludes. The
    // growth of the message sequence serves as an estimate of their number.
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

/** The scan states of a group, one per line and filter. */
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
   * Whether a delayed row was written in a transaction, possibly by a handler. Nobody is notified of such a
   * row, so a success may have to be followed by a poll.
   */
  usesDelays?: boolean
  hasWaitingUntilMs: number
  usesPrioritiesUntilMs: number
}
