/*
 * Decides whose turn it is among the steps that wait for a group. This is a pure function of what a gate has read.
 *
 * Steps that were promised a start come first. The others follow by priority. Within a priority the keys take turns, and within
 * a key the oldest job goes first, so that workflows finish one after another instead of all at the end.
 */
import type { Priority } from '@litebus/core'
import type {
  LeaseBatch,
  ProcessorLimits,
  Ticket,
  TicketId,
  TicketLine,
  TicketRequest,
} from '@litebus/core/adapter'
import { inTurnAfter, limitOfTenant } from '@litebus/core/internal'
import type { Ask, Loan } from '../step-gate.ts'
import { Budget, type Lent, type Standing } from './budget.ts'

/** A called job is late if its reservation has been over for this long. After `forgottenMs`, its call no longer matters. */
export const lateness: { readonly lateMs: number; readonly forgottenMs: number } = {
  lateMs: 1000,
  forgottenMs: 5000,
}

/** A step whose run is alive in this process. */
export interface Visitor {
  readonly ask: Ask
  /** Whether the gate has already chosen it, and has made it ask again. */
  readonly isPromised: boolean
}

/** A stored ticket, a visitor, or both. */
interface Contender<TVisitor> extends Omit<Ticket, 'isOwn'> {
  readonly visitor?: TVisitor
}

/** A step that the limits allow now. */
export interface Chosen<TVisitor> {
  readonly contender: Contender<TVisitor>
  readonly start: NonNullable<TicketRequest['start']>
  readonly lent: Lent
}

export interface TurnTerms {
  readonly limits: ProcessorLimits
  /** The priorities, in the order in which they are served. */
  readonly order: readonly Priority[]
  /** The key that had the last turn at each priority. */
  readonly after: Readonly<Record<Priority, string>>
  /** How long before its token a step may be chosen. */
  readonly earlyMs: number
}

export interface Turns<TVisitor> extends Pick<LeaseBatch, 'limitedBy' | 'hasLimitedTenants'> {
  readonly chosen: readonly Chosen<TVisitor>[]
  readonly after: TurnTerms['after']
  /** The time until a refused step may be allowed, unless a slot is freed first. */
  readonly waitMs: number
  /** Whether the limits of the whole group would allow a further step. */
  readonly hasRoom: boolean
}

const unused = { usedSlots: 0, tokens: Infinity, chargedAgoMs: 0, heldForMs: 0 }
const nothingLent: Lent = { slot: false, token: false }

export function idOf({ sequence, step }: TicketId): string {
  return `${sequence} ${step}`
}

export function idOfAsk({ lease, step }: Ask): string {
  return idOf({ sequence: lease.sequence, step })
}

export function chooseTurns<TVisitor extends Visitor>(
  line: TicketLine,
  visitors: readonly TVisitor[],
  { limits, order, earlyMs, ...terms }: TurnTerms,
): Turns<TVisitor> {
  const group = new Budget(
    { concurrency: limits.globalConcurrency, rateLimit: limits.rateLimit },
    line.counter,
  )
  const keys = new Map<string, Budget>()
  const budgetOf = (key: string): Budget =>
    keys.getOrInsertComputed(
      key,
      () => new Budget(limitOfTenant(limits.tenantLimits, key) ?? {}, line.counters.get(key) ?? unused),
    )
  const loans = new Map<Loan, Loan>()
  const chosen: Chosen<TVisitor>[] = []
  const refusals: { limitedBy?: NonNullable<LeaseBatch['limitedBy']>; hasLimitedTenants?: true } = {}
  let waitMs = Infinity

  function choose(contender: Contender<TVisitor>, standing: Standing): boolean {
    const { key, cost, visitor } = contender
    const given = visitor?.ask.loan
    const loan = given && loans.getOrInsertComputed(given, () => ({ ...given }))
    const lent = loan?.hasSlot === true ? { slot: true, token: loan.hasToken } : nothingLent
    const lentToKey = loan?.key === key ? lent : nothingLent
    const ofGroup = group.obstacle(standing, lent, earlyMs)
    const ofKey = budgetOf(key).obstacle(standing, lentToKey, earlyMs)
    if (ofGroup !== undefined || ofKey !== undefined) {
      if (ofKey !== undefined) refusals.hasLimitedTenants = true
      else if (ofGroup !== undefined) refusals.limitedBy ??= ofGroup.limit
      waitMs = Math.min(waitMs, Math.max(ofGroup?.waitMs ?? 0, ofKey?.waitMs ?? 0))
      return false
    }
    if (loan !== undefined) loan.hasSlot = loan.hasToken = false
    chosen.push({
      contender,
      lent,
      start: { group: group.spend(cost, lent), key: budgetOf(key).spend(cost, lentToKey) },
    })
    return true
  }

  const contenders = contendersOf(line, visitors)
  const absent = contenders.filter(({ visitor, reservedForMs }) => !visitor && reservedForMs !== undefined)
  let reservationMs = Infinity
  for (const { key, cost, reservedForMs = 0 } of absent) {
    if (reservedForMs <= 0) continue
    for (const budget of [group, budgetOf(key)]) budget.reserve(cost)
    reservationMs = Math.min(reservationMs, Math.ceil(reservedForMs))
  }
  const present = contenders.filter(({ visitor }) => visitor !== undefined)
  const served = new Set([...absent, ...present.filter((one) => isPromised(one) && choose(one, 'promised'))])
  if (hasLateJobs(line, new Set(present.map(idOf))))
    for (const one of present) if (!served.has(one) && choose(one, 'standIn')) served.add(one)

  const after = { ...terms.after }
  for (const priority of order) {
    const lines = Map.groupBy(
      contenders.filter((one) => one.priority === priority && !served.has(one)),
      ({ key }) => key,
    )
    // The loop also reaches the keys that it adds again.
    const turns = inTurnAfter(after[priority], lines.keys())
    for (const key of turns) {
      const next = lines.get(key)?.shift()
      if (next === undefined) continue
      if (choose(next, 'inTurn')) after[priority] = key
      turns.push(key)
    }
  }
  const hasRoom = group.obstacle('inTurn', nothingLent, earlyMs) === undefined
  const isRefused = Object.keys(refusals).length > 0
  return {
    ...refusals,
    chosen,
    // If the keys that were read cannot use the room, the next read goes on to further keys.
    after: hasRoom ? { ...after, ...line.cutAt } : after,
    waitMs: Math.min(waitMs, isRefused ? reservationMs : Infinity),
    hasRoom,
  }
}

/** Joins the visitors to their tickets, and sorts all by age. */
function contendersOf<TVisitor extends Visitor>(
  { tickets }: TicketLine,
  visitors: readonly TVisitor[],
): Contender<TVisitor>[] {
  const all = new Map<string, Contender<TVisitor>>(tickets.map((ticket) => [idOf(ticket), ticket]))
  for (const visitor of visitors) {
    const { lease, step, key, cost, position, priority } = visitor.ask
    const id = idOfAsk(visitor.ask)
    all.set(id, { position, ...all.get(id), sequence: lease.sequence, step, key, cost, priority, visitor })
  }
  return [...all.values()].sort((a, b) => Number(a.sequence) - Number(b.sequence) || a.position - b.position)
}

function isPromised({ visitor, reservedForMs }: Contender<Visitor>): boolean {
  return reservedForMs !== undefined || visitor?.isPromised === true || visitor?.ask.loan?.hasToken === true
}

/**
 * Whether called jobs fail to come, for example behind a backlog in their own group. The limits would then go unused. A job in
 * the limiting group is left out, because it also waits for those limits.
 */
function hasLateJobs({ tickets }: TicketLine, present: ReadonlySet<string>): boolean {
  return tickets.some((ticket) => {
    const lapsedMs = -(ticket.reservedForMs ?? 0)
    return (
      !ticket.isOwn &&
      lapsedMs > lateness.lateMs &&
      lapsedMs < lateness.forgottenMs &&
      !present.has(idOf(ticket))
    )
  })
}
