/* Reads what is used of the limits of a group, for lease calls and for steps. */
import type { Priority } from '@litebus/core'
import type { Axis, LimitCounter } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import { TicketState } from '../schema/third-version.ts'
import { binary, literal, nameOf, now, unionOf } from '../sql/literals.ts'
import { integer, parsed, text, type Read } from '../sql/rows.ts'
import { byLimitKey } from '../sql/tenant-column.ts'

/**
 * The token buckets that are not full, each with its tokens at a time. The bucket of the whole group has no tenant. A step
 * does not know the rates of other tenants, so it adds the time at which the bucket can be forgotten.
 */
export type Buckets = readonly (readonly [
  tenant: string | null,
  tokens: number,
  at: number,
  fullAt?: number,
])[]

/** The document of the cell with the holds of a group. Its times are in milliseconds. `advanceTime` finds it by its first member. */
export interface Holds {
  readonly turnsOf: string
  readonly heldUntil?: number
  readonly keys?: readonly (readonly [key: string, heldUntil: number])[]
}

/** The column `doc` of a ticket. */
export interface TicketDocument {
  readonly step: string
  readonly cost: number
  readonly priority: Priority
  readonly hasGroupSlot?: boolean
  readonly hasKeySlot?: boolean
}

/** The cell with the {@link Buckets} of a group. Whoever takes a slot or token of the group locks it first. */
export function limitCellOf(axis: Axis, group: string): string {
  return nameOf('limit', axis, group)
}

/** The cell with the {@link Holds} of a group. */
export function holdCellOf(group: string): string {
  return nameOf('turns', group)
}

/** What the group (`null`) and its tenants use at one moment. */
export interface Usage {
  /** In microseconds. */
  readonly now: number
  readonly buckets: Map<string | null, Buckets[number]>
  /** The leased rows of each tenant. */
  readonly leased: Map<string, number>
  /** The slots of running steps. */
  readonly running: Map<string | null, number>
  /** The costs of the called tickets to which lease calls leave a slot and tokens. */
  readonly reserved: Map<string | null, number[]>
  /** In milliseconds. */
  readonly heldUntil: ReadonlyMap<string | null, number>
}

const Kind = { buckets: 0, leased: 1, holds: 2, running: 3, reserved: 4 } as const

/** Reads the usage with one statement. It is exact for a transaction that has locked the cell of the group. */
export async function readUsage(
  { t, axis }: Pick<Context, 't' | 'axis'>,
  read: Read,
  group: string,
  countsLeases: boolean,
): Promise<Usage> {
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
      ...(countsLeases ? [ofLeases] : []),
      ...(axis === 'inbox' ? ofSteps : []),
    ]),
  )
  const ofKind = (kind: number) => rows.filter((row) => integer(row.kind) === kind)
  const ticketsOf = (kind: number) =>
    ofKind(kind).map(({ owner, doc }) => ({ key: text(owner), ...(parsed(doc) as TicketDocument) }))
  const [first] = ofKind(Kind.buckets)
  const { heldUntil = 0, keys = [] } = (parsed(ofKind(Kind.holds)[0]?.doc) ?? {}) as Partial<Holds>
  const usage: Usage = {
    now: integer(first?.n),
    buckets: new Map(((parsed(first?.doc) ?? []) as Buckets).map((bucket) => [bucket[0], bucket])),
    leased: byLimitKey(ofKind(Kind.leased).map(({ owner, n }) => [text(owner), integer(n)])),
    running: new Map(),
    reserved: new Map(),
    heldUntil: new Map([[null, heldUntil], ...keys]),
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
  const [, tokens = Infinity, at = now] = buckets.get(owner) ?? []
  const rows =
    owner === null ? leased.values().reduce((sum, count) => sum + count, 0) : (leased.get(owner) ?? 0)
  return {
    usedSlots: rows + (running.get(owner) ?? 0),
    tokens,
    chargedAgoMs: (now - at) / 1000,
    heldForMs: Math.max(0, (heldUntil.get(owner) ?? 0) - now / 1000),
  }
}
