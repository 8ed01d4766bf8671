import { StoreUnavailableError, type Clock } from '@litebus/core'
import {
  leaseExpired,
  type ContractSelector,
  type LeaseBatch,
  type LeaseGuard,
  type LeaseRequest,
  type ProcessorLimits,
} from '@litebus/core/adapter'
import { hasGroupLimit, onNextTurn, wiringOf } from '@litebus/core/internal'
import type { ByteShare } from './byte-limits.ts'
import type { Demand } from './demand.ts'
import type { ExecutionWatch } from '../run/execution-budget.ts'
import type { Heartbeat } from './heartbeat.ts'
import { withoutHeld, type HeldLeases } from '../held-leases.ts'
import { HeldWork, type WorkTerms, type Pass, type PassSummary } from '../held-work.ts'
import { handledFilterOf, leaseFeaturesOf } from '../lease-features.ts'
import type { ResolvedProcessorOptions } from '../processor-options.ts'
import type { RunQueue } from '../run/run-queue.ts'
import type { ErrorLog } from '../observe/error-log.ts'

/** A started pass and its batch. */
export interface LeasedPass {
  /** Counts its rows. */
  readonly pass: Pass
  /** The result of the lease call. */
  readonly batch: LeaseBatch
}

/** Options of {@link leasePass}. */
export interface LeasePassOptions<TTransaction> {
  /** Options of the processor. */
  readonly options: ResolvedProcessorOptions<TTransaction>
  /** The contracts that an operator has paused. */
  readonly paused: readonly string[]
  /** The limits in effect, which replace those of `options`. */
  readonly limits: ProcessorLimits
  /** Owner written into the leases. */
  readonly owner: string
  /** Settings and signals shared by all leased messages. */
  readonly terms: WorkTerms
  /** Rows that this processor holds. */
  readonly held: HeldLeases
  /** Limits their size. */
  readonly bytes: ByteShare
  /** Rows to run. */
  readonly queue: RunQueue
  /** Renews held leases. */
  readonly heartbeat: Heartbeat
  /** Enforces the execution budget. */
  readonly watch: ExecutionWatch
  /** Supplies the per-key limit and records the size of each batch. */
  readonly demand: Demand
  /** Logs a batch whose leases expired before it arrived. */
  readonly errorLog: ErrorLog
}

/** The limits of one lease call. */
export interface BatchLimits extends Pick<LeaseRequest, 'freeSlots' | 'offer' | 'claim'> {
  readonly limit: number
  readonly maxBytes: number
  /** Whether no row may wait behind another of its key. */
  readonly onePerKey?: boolean
  /** Leases the rows that match none of these, instead of those that the dispatcher handles. */
  readonly except?: readonly ContractSelector[]
}

/** If a run has one row, each message of a key would wait for the whole line. A longer turn delays the other keys. */
const shortRunsPerTurn = 8

/** Leases one batch and queues its rows. */
export async function leasePass<TTransaction>(
  {
    options,
    limits,
    paused,
    owner,
    terms,
    held,
    bytes,
    queue,
    heartbeat,
    watch,
    demand,
    errorLog,
  }: LeasePassOptions<TTransaction>,
  { limit, maxBytes, onePerKey = false, except, ...slots }: BatchLimits,
): Promise<LeasedPass> {
  const { store, clock, leaseMs, onKeyDeadLetter, tenants, contracts, group, fairTenants } = options
  const { isTooLateFor } = wiringOf(options.dispatcher)
  const handles = handledFilterOf(options)?.filter(({ name }) => isTooLateFor?.(name) !== true)
  if (isTooLateFor !== undefined && except === undefined && handles?.length === 0) return emptyPass()
  // The store takes claimed rows as soon as this function yields, and none of them can be running.
  if (slots.claim === undefined) await heartbeat.renewExpired()
  const deadline = localDeadline(clock, leaseMs)
  const isLimited = hasGroupLimit(limits) || limits.tenantLimits !== undefined
  const hasShortRuns = onePerKey || isLimited || bytes.hasLargeQueue()
  const batch = await store.lease({
    owner,
    limit,
    maxBytes,
    leaseMs,
    maxAttempts: terms.policies.mostAttempts,
    maxPerKey: hasShortRuns ? 1 : demand.mostPerKey(queue.behind),
    ...(hasShortRuns && { runsPerTurn: Math.min(options.maxPerKey, shortRunsPerTurn) }),
    ...slots,
    onKeyDeadLetter,
    // No handler runs for unhandled rows, so the limits of the group do not apply to them.
    ...(except === undefined
      ? { ...leaseFeaturesOf({ group, fairTenants, ...limits }), ...(handles && { handles }) }
      : { ...leaseFeaturesOf({ group }), except }),
    ...(paused.length > 0 && { paused }),
    ...(tenants === undefined ? {} : { tenants }),
    ...(contracts === undefined ? {} : { contracts }),
  })
  // The sender of a claimed message continues first, with its id.
  if (slots.claim !== undefined) await new Promise<void>(onNextTurn)
  const envelopes = withoutHeld(batch.envelopes, { held, deadline, onLost: heartbeat.lostInStore })
  const pass = startPass(envelopes.length, batch.parked)
  const { guard } = batch
  if (guard !== undefined) abortOnRevocation(guard, pass, held)
  for (const envelope of envelopes) {
    const work = new HeldWork(envelope, pass, { deadline, guard, terms })
    work.isUnhandled = except !== undefined
    held.add(work)
    queue.push(work)
  }
  heartbeat.ensureBeating()
  watch.ensureWatching()
  if (envelopes.length === 0 || clock.monotonic() < deadline) {
    if (slots.claim === undefined) demand.leased(batch.envelopes.length, batch.more)
  } else {
    // The leases expired before the batch arrived. Its rows are released unstarted; shrink the next batch, or it would
    // be late too.
    demand.failed()
    const fault = `expected leased messages within leaseMs (${String(leaseMs)}), found their leases expired on arrival`
    errorLog.report('starting a batch', new StoreUnavailableError(fault))
  }
  // With `park`, the cause may also be an earlier dead letter of the same key.
  const cause = onKeyDeadLetter === 'park' ? leaseExpiredOrKeyParked : leaseExpired
  const { parkedMessages = [] } = batch
  for (const { id, contractName, category, code } of parkedMessages) {
    errorLog.deadLettered({ messageId: id, category, code, fields: { contractName } })
  }
  const count = batch.parked - parkedMessages.length
  if (count > 0) errorLog.deadLettered({ ...cause, count })
  return { pass, batch }
}

/**
 * Aborts the dispatches of a pass when its guard is revoked. Their leases are still renewed, so a handler that ignores its
 * signal completes its message unless another process has taken it.
 */
function abortOnRevocation({ revoked }: LeaseGuard, pass: Pass, held: HeldLeases): void {
  const abort = (): void => {
    for (const work of held.all()) if (work.pass === pass && work.stage === 'running') work.abort()
  }
  revoked.addEventListener('abort', abort)
  void pass.finished.then(() => {
    revoked.removeEventListener('abort', abort)
  })
}

/** The result of a lease call that was not made. */
export function emptyPass(): LeasedPass {
  return { pass: startPass(0, 0), batch: { envelopes: [], parked: 0, more: false } }
}

/** Whether nothing was due. A batch withheld by the suspect gate or a limit does not count: messages may still be due. */
export function isEmpty({ envelopes, more, withheld, limitedBy, hasLimitedTenants }: LeaseBatch): boolean {
  return (
    envelopes.length === 0 &&
    !more &&
    withheld !== true &&
    limitedBy === undefined &&
    hasLimitedTenants !== true
  )
}

/** Starts a pass over `leased` rows. */
function startPass(leased: number, parked: number): Pass {
  const counts = {
    leased,
    succeeded: 0,
    failed: 0,
    deadLettered: parked,
    released: 0,
    leaseLost: 0,
    outcomeLost: 0,
    persistFailed: 0,
    unfinished: 0,
  }
  const { promise, resolve } = Promise.withResolvers<PassSummary>()
  let left = leased
  if (left === 0) resolve(counts)
  return {
    counts,
    finished: promise,
    done(result) {
      counts[result] += 1
      left -= 1
      if (left === 0) resolve(counts)
    },
  }
}

const leaseExpiredOrKeyParked = { category: 'UNKNOWN', code: 'LEASE_EXPIRED_OR_KEY_PARKED' } as const

/** Computed before the lease call, so that the lease never expires later locally than in the store. */
function localDeadline(clock: Clock, leaseMs: number): number {
  return clock.monotonic() + leaseMs
}
