import type { LeaseRequest } from '@litebus/core/adapter'
import type { DecodedLease } from './decode-leased.ts'
import { LaneWalk } from './lane-walk.ts'
import { SafeMark, ScanPositions, type ScanTicket } from './positions.ts'

/** The starting state of one lease of ready rows. */
export interface ScanTickets {
  /**
   * The scan positions at the start of the lease. If they are reset meanwhile, the result does not update the new ones.
   */
  readonly passed: PassedRows
  readonly ready: ScanTicket
  readonly due: ScanTicket
  /** The server state known when the lease began. */
  readonly heard: DatabaseProgress
  readonly limit: number
  readonly dueLimit: number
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
  readonly ready: ScanPositions = new ScanPositions({ longestWay: 100_000 })
  readonly due: ScanPositions = new ScanPositions()
  /** No live row without a due time has a sequence at or below this mark. */
  readonly low: SafeMark = new SafeMark(0)
  /** No live row has a due time below this mark. */
  readonly dueLow: SafeMark = new SafeMark(0)
  /** The latest server state that a lease has reported. */
  heard: DatabaseProgress = { server: '', now: 0, sequence: 0 }
}

/** The scan positions of one filter. Processors with other filters skip different rows. */
export class ScanState {
  /** The scan positions on the current server. */
  passed: PassedRows = new PassedRows()
  /** Where the walk over ordering keys is. */
  readonly walk: LaneWalk = new LaneWalk()
  /** With fair shares: the tenant that had the last turn, and whether the tenants' rows went first in the last call. */
  readonly shares: { cursor: string; wentFirst: boolean } = { cursor: '', wentFirst: false }
  nextSweepMs = 0
  /** How long the last sweep took. */
  sweptInMs = 0
  /** When the last lease ended. */
  leasedAtMs: number | undefined
  /** Every second scan gives due rows only half of the limit, so that retries cannot starve new messages. */
  turn = 0

  /** Starts a lease of that many ready rows. */
  begin(limit: number): ScanTickets {
    this.turn += 1
    const { passed } = this
    return {
      passed,
      ready: passed.ready.begin(),
      due: passed.due.begin(),
      heard: passed.heard,
      limit,
      dueLimit: this.turn % 2 === 0 ? limit : Math.floor(limit / 2),
    }
  }

  /**
   * Records a lease of ready rows. Returns false if the server has changed, or its clock or sequence went backwards.
   */
  learn(tickets: ScanTickets, leased: DecodedLease): boolean {
    const { header, envelopes, dueCount, dueMax, readyMax, server } = leased
    const { passed, heard } = tickets
    const { now = 0, sequence = 0 } = header
    const isOther = heard.server !== '' && server !== heard.server
    if (isOther || now < heard.now || sequence < heard.sequence) {
      // Failover to a standby that may have lagged, or the clock was set back: finished rows may be queued again, and
      // new rows may appear below all scan positions.
      if (this.passed === passed) this.passed = new PassedRows()
      return false
    }
    passed.heard = {
      server,
      now: Math.max(now, passed.heard.now),
      sequence: Math.max(sequence, passed.heard.sequence),
    }
    const xid = header.xid == null ? undefined : Number(header.xid)
    const ends = { xid, xmin: Number(header.xmin) }
    // A scan that came to the end has seen everything up to the last sequence that was taken before it began.
    const value = header.full === true ? readyMax : Math.max(readyMax, sequence)
    passed.ready.end(tickets.ready, { ...ends, value, leased: envelopes.length - dueCount })
    // Due times are assigned after the transaction id, so a row this scan missed has a smaller id than the next scan.
    const dueEnd = dueCount < tickets.dueLimit ? now : dueMax
    const dueValue = Math.min(dueEnd, header.suspect ?? Infinity, header.dueTo ?? Infinity)
    passed.due.end(tickets.due, { ...ends, value: dueValue, leased: dueCount })
    return true
  }
}

/** The scan states of a group, one per filter. */
export class ScanStates {
  readonly #states = new Map<string, ScanState>()

  /** The state for the filter of a request. */
  of({ tenants, contracts, fairTenants = false }: LeaseRequest): ScanState {
    const key =
      tenants === undefined && contracts === undefined && !fairTenants
        ? ''
        : JSON.stringify([tenants, contracts, fairTenants])
    const known = this.#states.get(key)
    if (known !== undefined) return known
    // Filters come from configuration, so there are few. If they are generated dynamically, the states are reset.
    if (this.#states.size >= 64) this.#states.clear()
    const state = new ScanState()
    this.#states.set(key, state)
    return state
  }
}
