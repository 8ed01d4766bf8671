/* A lease call looks for candidates (`look.ts`), tidies up (`tidy.ts`), and then selects and leases (`selection.ts`). */
import {
  allowedCount,
  hasGroupLimit,
  limitedBatch,
  PriorityTurns,
  type LeaseBatch,
  type LeasedEnvelope,
  type LeaseRequest,
  type ParkedMessage,
  type SeparateLease,
} from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { withFacts } from '../database/lease-facts.ts'
import type { QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import type { OwnerSession } from '../signal/owner-session.ts'
import { dateOf } from '../sql/rows.ts'
import { createAbandonedSearch } from './abandoned.ts'
import { Counters, type Held } from './group-limits.ts'
import { createLook, type Candidate } from './look.ts'
import { Selection, type Terms } from './selection.ts'
import { TenantTurns, type FairSight } from './tenant-turns.ts'
import { tidy } from './tidy.ts'

/** The lease calls of one store. */
export interface Leasing {
  lease(request: LeaseRequest, takesSuspect: boolean): Promise<SeparateLease>
  /** Makes the next calls read their lines from the start, because rows have returned to earlier places. */
  readonly rewind: () => void
  /** Ends the transactions that other processes keep open for lost leases. It never rejects. */
  readonly endAbandoned: () => Promise<void>
}

/** The result of one round. */
interface Round extends Pick<Selection, 'hasMore' | 'hasSuspects'> {
  readonly envelopes: readonly LeasedEnvelope[]
  readonly leased: readonly QueueRow[]
  readonly parked: readonly ParkedMessage[]
  /** How long each tenant that has been passed over for its limit has to wait. */
  readonly waitsMs: readonly number[]
  /** Present if a limit of the group allows nothing. */
  readonly limited?: LeaseBatch
}

const nothing: Round = {
  envelopes: [],
  leased: [],
  parked: [],
  hasMore: false,
  hasSuspects: false,
  waitsMs: [],
}

/** Candidates that are put to sleep fill no batch, so a call reads again, each time four times as many. */
const maxRounds = 4
const maxSurplus = 1000

export function createLeasing(context: Context, sessions: OwnerSession): Leasing {
  const turns = new PriorityTurns()
  const tenants = new TenantTurns(context)
  const { look, rewind } = createLook(context)
  const endAbandoned = createAbandonedSearch(context, sessions)
  const doing = `lease from the ${context.axis}`

  async function take(
    unit: Unit,
    terms: Terms,
    candidates: readonly Candidate[],
    held: Held,
  ): Promise<Round> {
    const { request } = terms
    const hasLimits = hasGroupLimit(request) || request.tenantLimits !== undefined
    const counters = hasLimits ? await Counters.lock(unit, request) : undefined
    const isOutdated = counters?.keepTaken(held) === true
    const limit = counters === undefined ? request.limit : allowedCount(request, counters.allowance)
    if (counters !== undefined && limit === 0)
      return isOutdated
        ? { ...nothing, hasMore: true }
        : { ...nothing, limited: limitedBatch(request, counters.allowance, true) }
    const selection = new Selection(unit, { ...terms, counters, request: { ...request, limit } })
    await selection.choose(candidates)
    const { leased, parked, hasSuspects } = selection
    if (leased.length > 0) counters?.save(unit)
    const unserved = new Set(
      candidates.filter(({ seq }) => unit.get(seq)?.state !== State.leased).map(({ tenant }) => tenant),
    )
    const waitsMs = [...unserved]
      .map((tenant) => counters?.waitMs(tenant) ?? 0)
      .filter((waitMs) => waitMs > 0)
    return {
      envelopes: await envelopesOf(unit, leased, terms),
      leased,
      parked,
      hasMore: selection.hasMore || isOutdated,
      hasSuspects,
      waitsMs,
    }
  }

  /** Looks, and looks again if tidying up has made rows ready. */
  async function see(request: LeaseRequest, count: number): Promise<FairSight> {
    const order = turns.order(request)
    let sight = await look(request, count, order)
    // A transaction is found by its lease, so it has to end first.
    if (sight.looseEnds.some(({ isLost }) => isLost)) await endAbandoned()
    if (await tidy(context, sight.looseEnds)) sight = await look(request, count, order)
    const isFair = request.fairTenants === true || request.tenantLimits !== undefined
    return isFair ? tenants.arrange(request, sight, order, count) : { ...sight, waitsMs: [] }
  }

  async function lease(request: LeaseRequest, takesSuspect: boolean): Promise<SeparateLease> {
    await context.ready()
    const session = await sessions.current()
    const envelopes: LeasedEnvelope[] = []
    const parked: ParkedMessage[] = []
    let last: Pick<Round, 'hasMore' | 'hasSuspects' | 'limited'> = { hasMore: true, hasSuspects: false }
    let nextDueInMs: number | undefined
    let waitsMs: readonly number[] = []
    let maxBytes = request.maxBytes ?? Infinity

    async function round(number: number): Promise<void> {
      const limit = request.limit - envelopes.length
      const count = Math.min((limit + 1) * 4 ** number, limit + maxSurplus)
      const sight = await see(request, count)
      ;({ nextDueInMs, waitsMs } = sight)
      const candidates = sight.candidates.filter(({ line }) => !takesSuspect || line >= Line.lost)
      last = { hasMore: false, hasSuspects: last.hasSuspects }
      if (candidates.length === 0) return
      const terms = { request: { ...request, limit, maxBytes }, takesSuspect, session: session.id }
      const taken = await Unit.run(context, { doing, survivesRules: true }, (unit) =>
        take(unit, terms, candidates, sight.held),
      )
      envelopes.push(...taken.envelopes)
      parked.push(...taken.parked)
      waitsMs = [...waitsMs, ...taken.waitsMs]
      tenants.record(request, taken.leased)
      for (const { message } of taken.envelopes) maxBytes -= message.body.byteLength
      last = { ...taken, hasMore: taken.limited === undefined && (taken.hasMore || sight.hasMore) }
    }
    const isFilled = (): boolean =>
      envelopes.length >= (takesSuspect ? 1 : request.limit) ||
      (envelopes.length > 0 && (hasGroupLimit(request) || maxBytes <= 0))

    for (let number = 0; number < maxRounds && last.hasMore && !isFilled(); number += 1)
      // If a later round fails, the caller still has to get what is committed. Its next call meets the fault again.
      if (envelopes.length + parked.length === 0) await round(number)
      else if (
        !(await round(number).then(
          () => true,
          () => false,
        ))
      )
        break
    const soonestMs = waitsMs.reduce((least, waitMs) => Math.min(least, waitMs), nextDueInMs ?? Infinity)
    const batch: LeaseBatch = {
      ...(Number.isFinite(soonestMs) && { nextDueInMs: soonestMs }),
      ...(waitsMs.length > 0 && { hasLimitedTenants: true }),
      ...last.limited,
      ...{ envelopes, more: last.hasMore, parked: parked.length },
      ...(parked.length > 0 && { parkedMessages: parked }),
      ...(envelopes.length > 0 && { guard: session.guard }),
      ...(isWatched(request) && !takesSuspect && !last.hasSuspects && { isWatched: true }),
    }
    // A group that is at its limit has not caught up, so the turns of its priorities go on.
    if (last.limited === undefined) turns.record(request, batch)
    return { batch, suspectsWaiting: last.hasSuspects }
  }

  return { lease, rewind, endAbandoned }
}

/**
 * Whether a request comes from the loop of a processor that needs no lease call after a success. In a group with limits it
 * does need one, because a success frees a slot, for which no row wakes anybody.
 */
function isWatched(request: LeaseRequest): boolean {
  return request.freeSlots !== undefined && !hasGroupLimit(request) && request.tenantLimits === undefined
}

async function envelopesOf(unit: Unit, rows: readonly QueueRow[], terms: Terms): Promise<LeasedEnvelope[]> {
  const messages = await unit.messagesOf(rows)
  return rows.flatMap(({ id, seq, group, lane, generation, attempts, firstFailureAt, job }) => {
    const message = messages.get(id)
    // Only a deletion by hand leaves a queue row without its message. Its leases expire until it is a dead letter.
    if (message === undefined) return []
    const lease = { id, sequence: String(seq), owner: terms.request.owner, generation: String(generation) }
    return {
      lease: withFacts(lease, {
        ...{ group, lane, isWatched: isWatched(terms.request), report: job.saga && [job.saga, message] },
        isAwaited: lane !== null || message.causationId !== undefined || JSON.stringify(job) !== '{}',
      }),
      ...{ message, attempt: attempts, suspect: terms.takesSuspect },
      ...(firstFailureAt !== null && { firstFailureAt: dateOf(firstFailureAt) }),
      ...(job.aborted !== undefined && { abortedRuns: job.aborted }),
      ...((job.hasWriter === true || job.workflow !== undefined) && { hasSteps: true }),
    }
  })
}
