/*
 * The first step of a lease call: one statement, without a transaction and without locks. It reads the front of each
 * line of the group, and whatever else needs attention. The call of an idle worker ends here.
 */
import type { Priority } from '@litebus/core'
import type { ContractSelector, LeaseRequest } from '@litebus/core/adapter'
import { claimantOf, defaultGroup } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { Line, priorityLines } from '../schema/tables.ts'
import { isSessionDead } from '../signal/owner-session.ts'
import { latestCommitMs } from '../signal/work-signal.ts'
import { allOf, endsAtItsBound, isAmong, literal, micros, now, unionOf } from '../sql/literals.ts'
import { integer, nameOrNull, text, type Row } from '../sql/rows.ts'
import { byLimitKey, tenantOfRow } from '../sql/tenant-column.ts'
import { countsLeases, type Held } from './group-limits.ts'
import { looseEnds, type LooseEnd } from './tidy.ts'

/** A row that a look or a hint proposes to the selection. */
export interface Proposal {
  readonly seq: number
  readonly lane: string | null
  /** Its turn; see `tenant-column.ts`. */
  readonly tenant: string
}

/** A row that was due when it was read. */
export interface Candidate extends Proposal {
  readonly line: number
  readonly place: number
  /** The line of its priority. */
  readonly priority: number
}

/** What one look has found. */
export interface Sight {
  /** In the order in which they should be leased. */
  readonly candidates: readonly Candidate[]
  /** All due rows that were read. The `candidates` are those whose order among all rows is certain. */
  readonly front: readonly Candidate[]
  /** Whether a line has further rows. */
  readonly hasMore: boolean
  readonly looseEnds: readonly LooseEnd[]
  readonly nextDueInMs: number | undefined
  /** The number of leased rows of each tenant. Empty unless the group or its tenants have limits. */
  readonly held: Held
}

/** Reads up to `count` rows of each line. `order` says which priority goes first. */
export type Look = (request: LeaseRequest, count: number, order: readonly Priority[]) => Promise<Sight>

/**
 * Where the scans of one processor begin. Reading a line from its start is slow behind index entries that an old snapshot
 * keeps from being purged, and behind rows that the processor's filter excludes. While that is so, scans begin shortly
 * before the first candidate of the last scan, and look only for the group's recent loose ends. They still cover every row
 * that is committed within `latestCommitMs` of its write. A sweep reads from the start, and finds the rest, such as rows
 * that were committed later. It runs once a second, but for at most a tenth of the time.
 */
interface Position {
  readonly from: number
  readonly sweepAt: number
  /** How long the server has needed for the last scans from the start. The shortest counts, since one slow scan may be chance. */
  readonly durationsMs: readonly number[]
}

const sweepEveryMs = 1000
const slowMs = 8
/** How far before the first candidate the next scan begins, in microseconds. */
const overlap = 1_000_000
const maxPositions = 1000

/**
 * In the column `line` of the answer, these mark the row with the time, a lease whose owner has died, a note, a count of
 * leases, and the first row of a line that is not due yet.
 */
const [clockRow, orphanRow, noteRow, heldRow, delayedRow] = [-1, -2, -3, -4, -5]

/** The times of one look, in microseconds. */
interface Clock {
  readonly time: number
  /** Until the next row is due, or infinite. */
  readonly untilDue: number
  /** What the scans have taken on the server. A slow network or a busy process must not make them skip late rows. */
  readonly duration: number
}

function clockIn(rows: readonly Candidate[]): Clock {
  const { seq: duration = 0, place: time = 0 } = rows.find(({ line }) => line === clockRow) ?? {}
  const delayed = rows.filter(({ line }) => line === delayedRow)
  return { time, untilDue: Math.min(...delayed.map(({ place }) => place - time)), duration }
}

export function createLook({ database, t, axis, rules }: Context): {
  readonly look: Look
  readonly rewind: () => void
} {
  const positions = new Map<string, Position>()
  const columns = `SELECT ${endsAtItsBound} seq, lane, line, place, priority, tenant FROM ${t.queue} q FORCE INDEX (line)`

  function queriesOf(
    request: LeaseRequest,
    count: number,
    from: number,
    isSweep: boolean,
  ): readonly string[] {
    const { group = defaultGroup, onKeyDeadLetter = 'block' } = request
    const inLine = (line: number): string => `line = ${literal(line)} AND grp = ${literal(group)}`
    const filter = filterOf(request)
    // A row that has ended keeps the expiry of its lease as its place.
    const isRecent = from > 0 && `grp = ${literal(group)} AND place >= ${now} - ${literal(overlap)}`
    const front = (line: number, least: number): string =>
      `${columns} WHERE ${inLine(line)} AND place BETWEEN ${literal(least)} AND ${now} AND ${filter}
      ORDER BY place, seq LIMIT ${literal(count)}`
    const firstDelayed = (line: number): string =>
      `SELECT ${endsAtItsBound} 0, NULL, ${literal(delayedRow)}, place, 0, NULL FROM ${t.queue} q FORCE INDEX (line)
      WHERE ${inLine(line)} AND place > ${now} AND size >= 0 ORDER BY place LIMIT 1`
    return [
      ...priorityLines.map((line) => front(line, from)),
      ...[Line.lost, ...(onKeyDeadLetter === 'block' ? [] : [Line.blocked])].map((line) => front(line, 0)),
      `${columns} WHERE ${allOf([inLine(Line.leased), isRecent])} AND place <= ${now}
        AND COALESCE((SELECT renewed_until FROM ${t.side} s WHERE s.seq = q.seq), 0) <= ${now} LIMIT 1000`,
      `${columns} WHERE ${allOf([looseEnds, isRecent])} LIMIT 1000`,
      // A wake-up waits while its job has a lease.
      ...(rules === undefined
        ? []
        : [
            `SELECT seq, NULL, ${literal(noteRow)}, 0, 0, NULL FROM ${t.note} n STRAIGHT_JOIN ${t.queue} q USING (seq)
            WHERE q.owner IS NULL OR n.step IS NOT NULL LIMIT 1000`,
          ]),
      ...(countsLeases(request)
        ? [
            `SELECT 0, NULL, ${literal(heldRow)}, COUNT(*), 0, tenant FROM ${t.queue} FORCE INDEX (line)
            WHERE ${inLine(Line.leased)} GROUP BY tenant`,
          ]
        : []),
      // The session is in the column `place`.
      ...(isSweep
        ? [
            `SELECT seq, NULL, ${literal(orphanRow)}, session, 0, NULL FROM ${t.queue} q FORCE INDEX (line)
            WHERE ${inLine(Line.leased)} AND session IS NOT NULL AND ${isSessionDead(t, 'q.session')} LIMIT 1000`,
          ]
        : []),
      ...priorityLines.map(firstDelayed),
      // NOW is the start of the statement and SYSDATE the present time, so this query has to be the last.
      `SELECT TIMESTAMPDIFF(MICROSECOND, NOW(6), SYSDATE(6)), NULL, ${literal(clockRow)}, ${now}, 0, NULL`,
    ]
  }

  const look: Look = async (request, count, order) => {
    const claimant = claimantOf('', request) + String(request.paused)
    const position = positions.get(claimant) ?? { from: 0, sweepAt: 0, durationsMs: [0] }
    const started = performance.now()
    const isSweep = started >= position.sweepAt
    const sweepMs = Math.min(...position.durationsMs)
    const from = isSweep || sweepMs < slowMs ? 0 : position.from
    const answer = await database.read(
      `lease from the ${axis}`,
      unionOf(queriesOf(request, count, from, isSweep)),
    )
    const rows = answer.map(candidateOf)
    const { time, untilDue, duration } = clockIn(rows)
    const ranks: readonly number[] = order.map((priority) => Line[priority])
    const candidates = rows
      .filter(({ line }) => line >= Line.high && line <= Line.blocked)
      .sort(
        (a, b) => ranks.indexOf(a.priority) - ranks.indexOf(b.priority) || a.place - b.place || a.seq - b.seq,
      )
    const firstPlace = candidates.reduce((least, { place }) => Math.min(least, place), time)
    if (positions.size >= maxPositions) positions.clear()
    positions.set(claimant, {
      from: Math.max(0, Math.min(firstPlace - overlap, time - micros(latestCommitMs))),
      sweepAt: isSweep ? started + Math.max(sweepEveryMs, 10 * sweepMs) : position.sweepAt,
      durationsMs: from > 0 ? position.durationsMs : [...position.durationsMs, duration / 1000].slice(-8),
    })
    return {
      ...upToFirstCut(candidates, count),
      front: candidates,
      looseEnds: rows
        .filter(({ line }) => line >= Line.leased || line === orphanRow || line === noteRow)
        .map(({ seq, lane, line, place }) => ({
          seq,
          endedIn: line > Line.leased ? lane : null,
          hasNote: line === noteRow,
          isLost: line === Line.leased || line === orphanRow,
          deadSession: line === orphanRow ? place : undefined,
        })),
      held: byLimitKey(
        rows.filter(({ line }) => line === heldRow).map(({ tenant, place }) => [tenant, place]),
      ),
      nextDueInMs: untilDue === Infinity ? undefined : Math.ceil(untilDue / 1000),
    }
  }
  return {
    look,
    rewind() {
      positions.clear()
    },
  }
}

export function candidateOf({ seq, lane, line, place, priority, tenant }: Row): Candidate {
  return {
    ...{ seq: integer(seq), lane: nameOrNull(lane), line: integer(line) },
    ...{ place: integer(place), priority: integer(priority), tenant: text(tenant) },
  }
}

/**
 * If a line has more rows than were read, those may belong before the later candidates of other lines. So the list ends
 * with the last row that was read of that line. Rows in `lost` stay, since suspects have to be noticed in a backlog too.
 */
function upToFirstCut(
  candidates: readonly Candidate[],
  count: number,
): Pick<Sight, 'candidates' | 'hasMore'> {
  const counts = new Map<number, number>()
  const cut = candidates.findIndex(
    ({ line }) => counts.set(line, (counts.get(line) ?? 0) + 1).get(line) === count,
  )
  if (cut === -1) return { candidates, hasMore: false }
  return {
    candidates: candidates.filter(({ line }, index) => index <= cut || line === Line.lost),
    hasMore: true,
  }
}

/** The condition in SQL that `matchesFilter` states in TypeScript. */
export function filterOf({ tenants, contracts, handles, except, paused }: LeaseRequest): string {
  return allOf([
    tenants && isAmong(tenantOfRow, tenants, literal),
    contracts && isAmong('contract', contracts, literal),
    handles && isSelected(handles),
    except && `NOT ${isSelected(except)}`,
    paused && `NOT (${isAmong('contract', paused, literal)})`,
  ])
}

function isSelected(selectors: readonly ContractSelector[]): string {
  const each = selectors.map(({ name, versions }) =>
    allOf([`contract = ${literal(name)}`, versions && isAmong('version', versions, literal)]),
  )
  return `(${[...each, 'FALSE'].join(' OR ')})`
}
