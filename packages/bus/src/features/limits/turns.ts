/*
 * Decides whose turn it is among the waiters of a group. This is a pure function of what a limiter has read.
 *
 * Woken steps come first. The others follow by priority. Within a priority the keys take turns, and within a key the oldest job goes
 * first, so that workflows finish one after another instead of all at the end.
 */
import type { Priority } from '@litebus/core'
import type { LeaseBatch, ProcessorLimits, TicketLine, TicketRequest } from '@litebus/core/adapter'
import { inTurnAfter, limitOfTenant } from '@litebus/core/internal'
import type { Loan } from '../step-limiter.ts'
import { Budget, type Claim, type Lent, type Obstacle } from './budget.ts'
import type { SlotForecast } from './lead.ts'
import { isLate, isWoken, waitersOf, type LocalStep, type Waiter } from './waiters.ts'

/** A step that the limits allow now. */
export interface Start extends Pick<TicketRequest, 'follows'> {
  readonly waiter: Waiter
  readonly start: NonNullable<TicketRequest['start']>
  readonly lent: Lent
}

/** A step that waits in its run. */
type Stay = Waiter & Pick<LocalStep, 'lacksSlotOf'>

export interface TurnTerms {
  readonly group: string
  readonly limits: ProcessorLimits
  /** The priorities, in the order in which they are served. */
  readonly order: readonly Priority[]
  /** The key that had the last turn at each priority. */
  readonly after: Readonly<Record<Priority, string>>
  /** How long before its token a step that was not woken may start. */
  readonly earlyMs: number
  /** How much earlier still it is woken. */
  readonly leadMs: number
  /** How long a call of the store takes. */
  readonly lagMs: number
  /** For the group, or one key. */
  readonly forecastOf: (key?: string) => SlotForecast
  /** For how much longer an asking step may wait in its run. */
  readonly stayMsOf: (local: LocalStep) => number
}

export interface Turns extends Pick<LeaseBatch, 'limitedBy' | 'hasLimitedTenants'> {
  /** The asking steps that start. */
  readonly starts: readonly Start[]
  /** The asking steps that wait in their runs, because they can start soon. */
  readonly stays: readonly Stay[]
  /** The steps that are not asking, and have to be woken or resumed. */
  readonly wakes: readonly Waiter[]
  readonly after: TurnTerms['after']
  /** The time until a refused or staying step may be allowed, unless this limiter frees a slot first. */
  readonly waitMs: number
  /** For each key with a refused step, the time that its own limits make it wait. */
  readonly keyWaitsMs: ReadonlyMap<string, number>
  /** Whether the limits of the whole group would allow a further step. */
  readonly hasRoom: boolean
}

/** How long before its token a step may start. It spares most woken steps a wait. */
export const earlyMs = 100
/** How often a step that waits in its run looks for a slot that another instance may free. */
const slotPollMs = 50

const unused = { usedSlots: 0, tokens: Infinity, chargedAgoMs: 0, heldForMs: 0 }
const nothingLent: Lent = { slot: false, token: false }

export function chooseTurns(line: TicketLine, locals: readonly LocalStep[], terms: TurnTerms): Turns {
  const { limits, forecastOf, stayMsOf } = terms
  const { globalConcurrency: concurrency, rateLimit } = limits
  const group = new Budget({ concurrency, rateLimit }, line.counter, forecastOf())
  const keys = new Map<string, Budget>()
  const budgetOf = (key: string): Budget =>
    keys.getOrInsertComputed(
      key,
      () =>
        new Budget(
          limitOfTenant(limits.tenantLimits, key) ?? {},
          line.counters.get(key) ?? unused,
          forecastOf(key),
        ),
    )
  const inTurn = { respectsReservations: true, earlyMs: terms.earlyMs, leadMs: 0 }
  const withinLead = { ...inTurn, leadMs: terms.leadMs }
  const loans = new Map<Loan, Loan>()
  const [starts, stays, wakes]: [Start[], Stay[], Waiter[]] = [[], [], []]
  const refusals: { limitedBy?: NonNullable<LeaseBatch['limitedBy']>; hasLimitedTenants?: true } = {}
  const keyWaitsMs = new Map<string, number>()
  let waitMs = Infinity

  /** Takes what a waiter needs and returns undefined, or else returns what the group and the key have against it. */
  function admit(waiter: Waiter, claim: Omit<Claim, 'lent'>): Obstacles | undefined {
    const { key, cost, local } = waiter
    const given = local?.ask.loan
    const loan = given && loans.getOrInsertComputed(given, () => ({ ...given }))
    const lent = loan?.hasSlot === true ? { slot: true, token: loan.hasToken } : nothingLent
    const lentToKey = loan?.key === key ? lent : nothingLent
    const ofGroup = group.obstacle({ ...claim, lent })
    const ofKey = budgetOf(key).obstacle({ ...claim, lent: lentToKey })
    if (ofGroup !== undefined || ofKey !== undefined) return { ofGroup, ofKey }
    if (loan !== undefined) loan.hasSlot = loan.hasToken = false
    const start = { group: group.spend(cost, lent), key: budgetOf(key).spend(cost, lentToKey) }
    if (local?.answer === undefined) wakes.push(waiter)
    else if (claim.leadMs === 0) starts.push({ waiter, lent, start })
    return undefined
  }
  function reserve({ key, cost }: Waiter): void {
    for (const budget of [group, budgetOf(key)]) budget.reserve(cost)
  }
  function stay(waiter: Waiter, obstacles: Obstacles, stayMs: number): true {
    const pollMs =
      (obstacles.ofGroup?.isUnwatched ?? false) || obstacles.ofKey?.isUnwatched === true ? slotPollMs : stayMs
    waitMs = Math.min(waitMs, stayMs, waitOf(obstacles) === Infinity ? pollMs : waitOf(obstacles))
    const { ofGroup, ofKey } = obstacles
    const lacksOnlySlot = [ofGroup, ofKey].every((one) => one === undefined || one.waitMs === Infinity)
    stays.push({ ...waiter, ...(lacksOnlySlot && { lacksSlotOf: ofKey === undefined ? 'group' : 'key' }) })
    return true
  }

  /** A woken step may take whatever the store allows. So may one for which the lease of its job has paid. */
  function serveWoken(waiter: Waiter, local: LocalStep): boolean {
    if (!isWoken(waiter) && local.ask.loan?.hasToken !== true) return false
    const obstacles = admit(waiter, {
      respectsReservations: false,
      earlyMs,
      leadMs: local.answer === undefined ? terms.leadMs : 0,
      // If the token has not come by then, the store refuses, and the step tries again.
      lagMs: local.staysSince === undefined ? 0 : terms.lagMs,
    })
    if (obstacles === undefined) return true
    const stayMs = isWoken(waiter) && !isLate(waiter) ? stayMsOf(local) : 0
    const isTooFar = [obstacles.ofGroup, obstacles.ofKey].some(
      (one) => one !== undefined && one.limit !== 'globalConcurrency' && one.waitMs > stayMs,
    )
    if (stayMs <= 0 || isTooFar) return false
    reserve(waiter)
    return stay(waiter, obstacles, stayMs)
  }
  function serveInTurn(waiter: Waiter): boolean {
    const { key, local } = waiter
    let obstacles = admit(waiter, local?.answer === undefined ? withinLead : inTurn)
    if (obstacles === undefined) return true
    if (local?.answer !== undefined && terms.leadMs > 0 && stayMsOf(local) > 0) {
      const later = admit(waiter, withinLead)
      if (later === undefined) return stay(waiter, obstacles, stayMsOf(local))
      obstacles = later
    }
    const { ofGroup, ofKey } = obstacles
    if (ofKey !== undefined) refusals.hasLimitedTenants = true
    else if (ofGroup !== undefined) refusals.limitedBy ??= ofGroup.limit
    keyWaitsMs.set(key, ofKey?.waitMs ?? 0)
    waitMs = Math.min(waitMs, waitOf(obstacles))
    return false
  }

  const waiters = waitersOf(line, locals)
  const expected = waiters.filter((one) => one.local === undefined && isWoken(one))
  const reserving = expected.filter(({ reservedForMs = 0 }) => reservedForMs > 0)
  reserving.forEach(reserve)
  const served = new Set([...expected, ...waiters.filter((one) => one.local && serveWoken(one, one.local))])
  // If woken jobs fail to come, as in a pause of their group, the steps that are here may use what is reserved. A job in the limiting
  // group is left out, because it also waits for these limits.
  if (expected.some((one) => isLate(one) && one.jobGroup !== terms.group))
    for (const one of waiters.filter((waiter) => waiter.local !== undefined && !served.has(waiter)))
      if (admit(one, { respectsReservations: false, earlyMs: 0, leadMs: 0 }) === undefined) served.add(one)

  const after = { ...terms.after }
  for (const priority of terms.order) {
    const lines = Map.groupBy(
      waiters.filter((one) => one.priority === priority && !served.has(one)),
      ({ key }) => key,
    )
    const cutAt = line.cutAt[priority]
    const turns = inTurnAfter(
      after[priority],
      new Set([...lines.keys(), ...(cutAt === undefined ? [] : [cutAt])]),
    )
    // A key that was read only by its name must not make the turn jump over the keys that were not read.
    const beyond = new Set(cutAt === undefined ? [] : turns.slice(turns.indexOf(cutAt) + 1))
    // The loop also reaches the keys that it adds again.
    for (const key of turns) {
      const next = lines.get(key)?.shift()
      if (next === undefined) continue
      if (serveInTurn(next)) after[priority] = beyond.has(key) ? (cutAt ?? key) : key
      turns.push(key)
    }
  }
  const hasRoom = group.obstacle({ ...withinLead, lent: nothingLent }) === undefined
  const lapsesMs =
    keyWaitsMs.size === 0 ? [] : reserving.map(({ reservedForMs = 0 }) => Math.ceil(reservedForMs))
  return {
    ...{ ...refusals, starts, stays, wakes, keyWaitsMs, hasRoom },
    // If the keys that were read cannot use the room, the next read goes on to further keys.
    after: hasRoom ? { ...after, ...line.cutAt } : after,
    waitMs: Math.min(waitMs, ...lapsesMs),
  }
}

/** The start of a step that takes over the slots of another. It needs no read, because the store checks the limits. */
export function takeOver(local: LocalStep, limits: ProcessorLimits): Start {
  const { globalConcurrency: concurrency, rateLimit, tenantLimits } = limits
  const start = {
    group: { concurrency, rateLimit, paidTokens: 0 },
    key: { ...limitOfTenant(tenantLimits, local.ask.key), paidTokens: 0 },
  }
  return { waiter: { ...local.ask, sequence: local.ask.lease.sequence, local }, start, lent: nothingLent }
}

interface Obstacles {
  readonly ofGroup: Obstacle | undefined
  readonly ofKey: Obstacle | undefined
}

function waitOf({ ofGroup, ofKey }: Obstacles): number {
  return Math.max(ofGroup?.waitMs ?? 0, ofKey?.waitMs ?? 0)
}
