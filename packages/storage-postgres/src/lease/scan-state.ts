import type { PriorityTurns } from '@litebus/core/internal'
import type { DecodedLease } from './decode-leased.ts'
import { filterArguments, lineArguments, type LeaseContext, type LineRequest } from './lease-context.ts'
import { lookbacks, ScanPositions, type Lookback, type ScanTicket } from './positions.ts'
import { TenantRotation } from './tenant-rotation.ts'

/** How far idle scans may lead their position before one spends a transaction id on advancing it. */
const idleLeadMicros = 2_000_000

/** The starting state of one lease. */
interface ScanTickets {
  /**
   * The scan positions at the start of the lease. If they are reset meanwhile, the result does not update the new ones.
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

/** Rows that scans need not walk over again. */
export class PassedRows {
  readonly line: ScanPositions
  /** With fair shares, the position among rows without a tenant. */
  readonly unscoped: ScanPositions = new ScanPositions()
  /** With tenant limits, the tenants of all rows below `arrivals`. */
  readonly rotation: TenantRotation = new TenantRotation()
  readonly arrivals: ScanPositions = new ScanPositions(lookbacks.tenantLimits)
  /** The message sequence at the last search for tenants, and whether a sweep has run since. */
  arrivedSequence = 0
  isSwept = false
  /** The position of sweeps: no row of the filter, waiting or leased, has a place below it. */
  readonly low: ScanPositions = new ScanPositions(lookbacks.unlimited)
  /** The position among the wake-ups of the group, whose place is the id of their transaction. */
  readonly wakeUps: ScanPositions = new ScanPositions(lookbacks.unlimited)
  /** The latest server state that a lease has reported. */
  progress: DatabaseProgress = { server: '', now: 0, sequence: 0 }

  /** Starts at the beginning of the line. */
  constructor(lookback: Lookback) {
    this.line = new ScanPositions(lookback)
  }
}

/** The scan positions of one filter. Processors with other filters skip different rows. */
export class ScanState {
  /** The scan positions on the current server. */
  passed: PassedRows
  /** With fair shares, the tenant that had the last turn. */
  lastTenant = ''
  /** Sequences of the suspects that wait for a lease of their own. */
  suspects: readonly string[] = []
  nextSweepMs = 0
  /** How long the last sweep took. */
  sweptInMs = 0
  nextRepairMs = 0
  /** The lane after which the repair pass continues. */
  repairCursor = ''
  readonly #lookback: Lookback

  /** Starts without positions. */
  constructor(lookback: Lookback = lookbacks.ordinary) {
    this.#lookback = lookback
    this.passed = new PassedRows(lookback)
  }

  /** Starts a lease. */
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
   * Records a lease. Returns false if the server has changed, or its clock or sequence went backwards.
   */
  learn(tickets: ScanTickets, leased: DecodedLease): boolean {
    const { header, envelopes, server, snapshot } = leased
    const { passed, progress } = tickets
    const { now, sequence } = header
    const isOther = progress.server !== '' && server !== progress.server
    if (isOther || now < progress.now || sequence < progress.sequence) {
      // Failover to a standby that may have lagged, or the clock was set back: finished rows may be queued again, and
      // new rows may appear below all scan positions.
      if (this.passed === passed) this.passed = new PassedRows(this.#lookback)
      return false
    }
    passed.progress = {
      server,
      now: Math.max(now, passed.progress.now),
      sequence: Math.max(sequence, passed.progress.sequence),
    }
    this.lastTenant = header.tenant ?? this.lastTenant
    // A scan also passes the rows that others lease and that its filter excludes. The sequence estimates their number.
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
    // Filters come from configuration, so there are few. If they are generated dynamically, the states are reset.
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
  /** Whether a transaction, perhaps that of a handler, has written a delayed row. Such a row notifies nobody. */
  usesDelays?: boolean
  hasWaitingUntilMs: number
  usesPrioritiesUntilMs: number
}
