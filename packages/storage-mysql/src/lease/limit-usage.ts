/* Reads and charges what is used of the limits of a group, for lease calls and for steps. */
import type { Priority } from '@litebus/core'
import type { LimitCounter } from '@litebus/core/adapter'
import { afterCharge, type KeyLimit } from '@litebus/core/internal'
import { saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import type { Unit } from '../database/unit.ts'
import { Line } from '../schema/tables.ts'
import { TicketState } from '../schema/third-version.ts'
import { hasListingProcess } from '../signal/owner-session.ts'
import { binary, isAmong, literal, micros, now, unionOf } from '../sql/literals.ts'
import { integer, nameOrNull, parsed, text, type Read } from '../sql/rows.ts'
import { byLimitKey } from '../sql/tenant-column.ts'
import { writeHold } from './holds.ts'
import {
  heldUntilOf,
  holdCellOf,
  limitCellOf,
  savingBuckets,
  type Bucket,
  type Holds,
  type KeyHold,
} from './limit-cells.ts'

/** The column `doc` of a ticket. */
export interface TicketDocument {
  readonly step: string
  readonly cost: number
  readonly priority: Priority
  readonly hasGroupSlot?: boolean
  readonly hasKeySlot?: boolean
}

/** What the group (`null`) and the keys that were read use at one moment. */
export interface Usage {
  /** In microseconds. */
  readonly now: number
  readonly buckets: Map<string | null, Bucket>
  /** The owners of the buckets that were charged since. */
  readonly charged: Set<string | null>
  /** What the cells of the group list for release 3.0, and whether a process still needs that. */
  readonly lists: {
    readonly keys: readonly string[]
    readonly hasHolds: boolean
    readonly areNeeded: boolean
  }
  /** The leased rows of each tenant. */
  readonly leased: Map<string, number>
  /** The slots of running steps. */
  readonly running: Map<string | null, number>
  /** The costs of the woken tickets to which lease calls leave a slot and tokens. */
  readonly reserved: Map<string | null, number[]>
  /** In milliseconds. */
  readonly heldUntil: ReadonlyMap<string | null, number>
}

const Kind = { buckets: 0, leased: 1, holds: 2, running: 3, reserved: 4, ofKey: 5, lists: 6 } as const

/** Reads the usage with one statement. It is exact for a transaction that has locked the cell of the group. */
export async function readUsage(
  { t, axis }: Pick<Context, 't' | 'axis'>,
  read: Read,
  group: string,
  { countsLeases = true, keys }: { readonly countsLeases?: boolean; readonly keys: Iterable<string> },
): Promise<Usage> {
  const named = [...new Set(keys)].filter((key) => key !== '')
  const holdCells = new Map(axis === 'inbox' ? named.map((key) => [holdCellOf(group, key), key]) : [])
  const cells = [...named.map((key) => limitCellOf(axis, group, key)), ...holdCells.keys()]
  const cell = (name: string): string => `(SELECT doc FROM ${t.cell} WHERE name = ${binary(name)})`
  const grp = literal(group)
  const ofSteps = [
    `SELECT ${literal(Kind.holds)}, NULL, 0, ${cell(holdCellOf(group))}`,
    `SELECT ${literal(Kind.running)}, k.limit_key, 0, k.doc FROM ${t.ticket} k FORCE INDEX (line)
    STRAIGHT_JOIN ${t.queue} q FORCE INDEX (PRIMARY) ON q.seq = k.seq
    WHERE k.grp = ${grp} AND k.state = ${literal(TicketState.running)} AND q.generation = k.generation AND q.line = ${literal(Line.leased)}`,
    `SELECT ${literal(Kind.reserved)}, limit_key, 0, doc FROM ${t.ticket} FORCE INDEX (called)
    WHERE grp = ${grp} AND reserved_until > ${now} AND job_grp IN (${groupsAhead(t.ticket, grp)})`,
  ]
  const ofLeases = `SELECT ${literal(Kind.leased)}, tenant, COUNT(*), NULL FROM ${t.queue} FORCE INDEX (line)
    WHERE line = ${literal(Line.leased)} AND grp = ${grp} GROUP BY tenant`
  const rows = await read(
    unionOf([
      `SELECT ${literal(Kind.buckets)} AS kind, NULL AS owner, ${now} AS n, ${cell(limitCellOf(axis, group))} AS doc`,
      `SELECT ${literal(Kind.lists)}, NULL, ${hasListingProcess(t)}, NULL`,
      `SELECT ${literal(Kind.ofKey)}, name, 0, doc FROM ${t.cell} FORCE INDEX (PRIMARY) WHERE ${isAmong('name', cells, binary)}`,
      ...(countsLeases ? [ofLeases] : []),
      ...(axis === 'inbox' ? ofSteps : []),
    ]),
  )
  const ofKind = (kind: number) => rows.filter((row) => integer(row.kind) === kind)
  const ticketsOf = (kind: number) =>
    ofKind(kind).map(({ owner, doc }) => ({ key: text(owner), ...(parsed(doc) as TicketDocument) }))
  const [first] = ofKind(Kind.buckets)
  const holds = (parsed(ofKind(Kind.holds)[0]?.doc) ?? {}) as Partial<Holds>
  const listed = (parsed(first?.doc) ?? []) as Bucket[]
  const buckets = new Map<string | null, Bucket>()
  const heldUntil = new Map<string | null, number>([[null, holds.heldUntil ?? 0], ...(holds.keys ?? [])])
  for (const { owner, doc } of ofKind(Kind.ofKey)) {
    const key = holdCells.get(nameOrNull(owner) ?? '')
    if (key === undefined) for (const bucket of parsed(doc) as Bucket[]) buckets.set(bucket[0], bucket)
    else heldUntil.set(key, Math.max(heldUntil.get(key) ?? 0, heldUntilOf(holds, parsed(doc) as KeyHold)))
  }
  for (const bucket of listed) buckets.set(bucket[0], bucket)
  const usage: Usage = {
    now: integer(first?.n),
    buckets,
    charged: new Set(),
    lists: {
      keys: listed.flatMap(([key]) => key ?? []),
      hasHolds: (holds.keys?.length ?? 0) > 0,
      areNeeded: integer(ofKind(Kind.lists)[0]?.n) === 1,
    },
    leased: byLimitKey(ofKind(Kind.leased).map(({ owner, n }) => [text(owner), integer(n)])),
    running: new Map(),
    reserved: new Map(),
    heldUntil,
  }
  for (const ticket of ticketsOf(Kind.running)) addRunning(usage, ticket)
  for (const { key, cost } of ticketsOf(Kind.reserved))
    for (const owner of [null, key]) usage.reserved.set(owner, [...(usage.reserved.get(owner) ?? []), cost])
  return usage
}

/**
 * Selects the other groups whose jobs keep their reservations in `grp`, by the rule in `LimitStore`. From each such `origin`, the
 * walk follows reservations to the groups of their jobs.
 */
function groupsAhead(ticket: string, grp: string): string {
  return `WITH RECURSIVE w (origin, oldest, reached, is_older) AS (
      SELECT r.job_grp, MIN(r.seq), r.job_grp AS reached, 0 FROM ${ticket} r FORCE INDEX (called)
      WHERE r.grp = ${grp} AND r.reserved_until > ${now} AND r.job_grp <> ${grp} GROUP BY r.job_grp
      UNION SELECT w.origin, w.oldest, r.job_grp, r.seq < w.oldest FROM w JOIN ${ticket} r FORCE INDEX (called)
      ON r.grp = w.reached AND r.reserved_until > ${now} WHERE w.reached <> ${grp}
    ) SELECT origin FROM w GROUP BY origin HAVING MAX(reached = ${grp} AND is_older) = 0`
}

/** Counts the slots of a running step. */
export function addRunning({ running }: Usage, ticket: TicketDocument & { readonly key: string }): void {
  if (ticket.hasGroupSlot === true) running.set(null, (running.get(null) ?? 0) + 1)
  if (ticket.hasKeySlot === true) running.set(ticket.key, (running.get(ticket.key) ?? 0) + 1)
}

/** The counter of a tenant, or for `null`, that of the group. */
export function counterOf(
  { now, buckets, leased, running, heldUntil }: Usage,
  owner: string | null,
): LimitCounter {
  const [, tokens = Infinity, at = now, , provisional] = buckets.get(owner) ?? []
  const rows =
    owner === null ? leased.values().reduce((sum, count) => sum + count, 0) : (leased.get(owner) ?? 0)
  return {
    usedSlots: rows + (running.get(owner) ?? 0),
    tokens,
    chargedAgoMs: (now - at) / 1000,
    ...(provisional && { provisional }),
    heldForMs: Math.max(0, (heldUntil.get(owner) ?? 0) - now / 1000),
  }
}

/** Takes tokens from the bucket of a key, or for `null`, from that of the group. */
export function takeTokens(usage: Usage, owner: string | null, limit: KeyLimit, count: number): void {
  const bucket = afterCharge(counterOf(usage, owner), limit, count)
  if (bucket === undefined) return
  const { now, buckets } = usage
  const { tokens, provisional } = bucket
  const fullAt = now + micros(bucket.keepMs)
  const [, , at = now, formerFullAt = 0] = buckets.get(owner) ?? []
  buckets.set(
    owner,
    provisional === undefined
      ? [owner, tokens, now, fullAt]
      : // JSON has no infinity for a bucket that was unused.
        [owner, Math.min(tokens, Number.MAX_SAFE_INTEGER), at, Math.max(fullAt, formerFullAt), provisional],
  )
  usage.charged.add(owner)
}

/** Writes the charged buckets back. The unit must have locked the cell of the group before it read the usage. */
export async function saveUsage(
  { t, own, context: { axis } }: Unit,
  group: string,
  usage: Usage,
): Promise<void> {
  const { buckets, charged, lists } = usage
  const bucketsOf = (owners: Iterable<string | null>): Bucket[] =>
    [...new Set(owners)]
      .map((owner) => buckets.get(owner))
      .filter((bucket): bucket is Bucket => bucket !== undefined && (bucket[3] ?? Infinity) > usage.now)
  const keys = [...charged].filter((owner) => owner !== null)
  const [kept, moved] = lists.areNeeded ? [[...lists.keys, ...keys], []] : [[], lists.keys]
  savingBuckets(t, axis, group, bucketsOf([...keys, ...moved])).forEach(own.defer)
  if (charged.has(null) || moved.length > 0 || (lists.areNeeded && keys.length > 0))
    own.defer(saveCell(t, limitCellOf(axis, group), bucketsOf([null, ...kept])))
  if (lists.hasHolds && !lists.areNeeded) await writeHold(own, t, { group, forMs: 0 })
}
