/*
 * When an attempt is counted: in the statement that leases a row, before any handler runs. So an attempt also counts if
 * the process crashes. A release gives it back (`settle/held-leases.ts`); a completion or a failure leaves the count as it is.
 *
 * One of two SQL functions leases a row:
 * - `lease`, when a processor polls (`poll.ts`). It adds 1 to `attempts`.
 * - `claim`, for a new row while a processor is idle, often in the sender's commit (`claim.ts`). It sets `attempts` to 1.
 *
 * The processor gets the rows of both from `lease` below, which runs `poll` (not for a claim), `leaseWithinLimits` and
 * `leaseOrdinary`.
 */
import {
  gateSuspects,
  sqlRequests,
  type Lease,
  type LeaseBatch,
  type LeaseRequest,
  type MessageLeaser,
  type SeparateLease,
  type SeparateLeaser,
  type SuspectGate,
} from '@litebus/core/adapter'
import { defaultGroup, hasGroupLimit, PriorityTurns } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { ResolvedOptions } from '../options.ts'
import type { SchemaCheck } from '../schema/installed.ts'
import type { OwnerSession } from '../signal/owner-session.ts'
import type { AxisSignals } from '../signal/storage-signals.ts'
import type { Names } from '../sql/names.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import type { Run } from '../sql/statement.ts'
import { createTimerInbox, startLeasedTimers } from '../timers/timer-inbox.ts'
import { GroupClaims } from './claim.ts'
import { leaseLimited } from './group-limits.ts'
import { createIdleGroups } from './idle-groups.ts'
import type { LeaseContext } from './lease-context.ts'
import { pollOrdinary, pollSuspect } from './poll.ts'
import { ScanStates, type Leasing } from './scan-state.ts'
import { inContractTurns, withoutEarlyRepeats } from './sql-requests.ts'

/** Dependencies of {@link createLeaser}. */
export interface LeaserParts extends SchemaCheck {
  readonly context: LeaseContext
  readonly groups: GroupLeasings
  readonly signals: AxisSignals
  readonly gate: SuspectGate
  /** Shows other processes that the lease owners of this one are alive. */
  readonly ownerSession: Pick<OwnerSession, 'guard' | 'validGuard' | 'leases'>
  readonly options: Pick<ResolvedOptions, 'clock' | 'leaseOnWrite'>
  /** Handlers take their transactions from it. Unlike those of the context's database, its queries appear in traces. */
  readonly database: Database
  readonly installation: Names
}

/** The methods of a store for leases that a processor already holds. */
export type HeldLeaseMethods = Omit<SeparateLeaser<PostgresTransaction>, 'leaseOrdinary' | 'leaseSuspect'>

/** Builds `MessageStore.lease`. It also returns the methods of `held`, wrapped so that the end of a suspect's run is noticed. */
export function createLeaser(parts: LeaserParts, held: HeldLeaseMethods): MessageLeaser<PostgresTransaction> {
  const { context, groups, signals, gate, ownerSession } = parts
  const { axis } = context
  const { claims, budget } = signals
  const { clock, leaseOnWrite = true } = parts.options
  const gated = gateSuspects(
    { leaseOrdinary, leaseSuspect: (request) => pollSuspect(groups.of(request.group), request), ...held },
    { axis: axis.axis, gate, clock },
  )
  const idleGroups = createIdleGroups(context)
  const leaseSqlRequests = withoutEarlyRepeats(context, gated)
  const pollSqlRequests = inContractTurns(context, (request) =>
    pollOrdinary(groups.of(sqlRequests.group), request),
  )
  const readSchema: Run = (text, values) => context.database.read('read the schema', text, values)

  async function lease(request: LeaseRequest): Promise<LeaseBatch> {
    await parts.ready(readSchema)
    const group = groups.register(request)
    if (axis.axis === 'inbox') parts.database.expectGroup(group)
    const batch = await (request.claim === undefined
      ? poll(group, request)
      : leaseWithinLimits(group, request))
    const watched = request.except === undefined && signals.of(group).isWatched() && { isWatched: true }
    if (batch.envelopes.length === 0) return { ...batch, ...watched }
    ownerSession.leases(request.owner)
    if (batch.envelopes.some(({ message }) => message.startsWithLease))
      await startLeasedTimers(batch, createTimerInbox(parts.database, parts.installation))
    return { ...batch, ...watched, keysAreCaughtUp: !hasWaitingRows(groups.of(group)) }
  }

  /** Reports a poll to the signal of its group. Idle groups are first checked with one shared statement. */
  async function poll(group: string, request: LeaseRequest): Promise<LeaseBatch> {
    const signal = signals.of(group)
    signal.beforePoll(request)
    const track = signal.trackLeases()
    let batch = signal.state.activity === 'quiet' ? await idleGroups.poll(request) : undefined
    const startedAt = performance.now()
    if (batch === undefined) idleGroups.leased(group, (batch = await leaseWithinLimits(group, request)))
    if (batch.envelopes.length > 0) budget.leased(performance.now() - startedAt)
    signal.afterPoll(request, batch, hasWaitingRows(groups.of(group)))
    track(batch.envelopes)
    if (request.except === undefined) claimsOf(group)?.polled(request, batch)
    return batch
  }

  /** Applies the limits of the group. `gated` then calls `leaseOrdinary`, unless it is the turn of a suspect. */
  async function leaseWithinLimits(group: string, request: LeaseRequest): Promise<LeaseBatch> {
    const leasing = groups.of(group)
    const take: typeof leaseSqlRequests =
      group === sqlRequests.group ? leaseSqlRequests : (allowed) => gated.lease(allowed)
    const guard = await ownerSession.guard()
    const batch = await (hasGroupLimit(request) ? leaseLimited(leasing, request, take) : take(request))
    leasing.usesKeys ||= batch.envelopes.some(({ message }) => message.orderingKey !== undefined)
    // Claimed rows bring the guard under which they were taken.
    return batch.envelopes.length === 0 ? batch : { guard, ...batch }
  }

  /** Collects the rows that a claim has leased, or else searches the queue. */
  async function leaseOrdinary(request: LeaseRequest): Promise<SeparateLease> {
    const { group = defaultGroup } = request
    const claimed = claims.get(group)?.collect(request)
    if (claimed !== undefined) return { batch: await claimed, suspectsWaiting: false }
    return group === sqlRequests.group ? pollSqlRequests(request) : pollOrdinary(groups.of(group), request)
  }

  /** No claims for the requests of `enqueue`, which have rules of their own, or on movable tables: only a poll notices a move. */
  function claimsOf(group: string): GroupClaims | undefined {
    if (!leaseOnWrite || axis.isMovable || group === sqlRequests.group) return undefined
    const guard = () => (gate.hasRunningSuspect ? undefined : ownerSession.validGuard())
    const notifyGroup = () => signals.notify(`${axis.axis}:${group}`)
    if (!claims.has(group))
      claims.set(group, new GroupClaims({ context, signal: signals.of(group), budget, notifyGroup, guard }))
    return claims.get(group)
  }

  return { ...gated, lease }
}

/** Limit on tracked owners, since stopped ones are not removed. Live ones register again with their next lease. */
const maxOwners = 1000

/** The leasing state of each group, and the group that each owner leases from. */
export class GroupLeasings {
  readonly #context: LeaseContext
  readonly #leasings = new Map<string, Leasing>()
  readonly #groups = new Map<string, string>()

  constructor(context: LeaseContext) {
    this.#context = context
  }

  /** The state of a group. */
  of(group: string = defaultGroup): Leasing {
    const leasing = this.#leasings.get(group) ?? {
      context: this.#context,
      states: new ScanStates(),
      usesKeys: false,
      hasWaitingUntilMs: -Infinity,
      priorities: new PriorityTurns(),
      usesPrioritiesUntilMs: -Infinity,
    }
    this.#leasings.set(group, leasing)
    return leasing
  }

  /** Records and returns the group of a request's owner. */
  register({ owner, group = defaultGroup }: LeaseRequest): string {
    if (this.#groups.size >= maxOwners) this.#groups.clear()
    this.#groups.set(owner, group)
    return group
  }

  /** The group of a lease. Only wake-ups and the sharing of connections depend on it. */
  groupOf(lease: Lease | undefined): string {
    return this.#groups.get(lease?.owner ?? '') ?? defaultGroup
  }
}

/** Whether a recent lease of the group has met a row that waits for its ordering key. */
function hasWaitingRows({ usesKeys, hasWaitingUntilMs, context }: Leasing): boolean {
  return usesKeys && context.monotonic() < hasWaitingUntilMs
}
