import { TransactionEndedError, type MessageStore } from '@litebus/core'
import {
  gateSuspects,
  untilAborted,
  type AppendOptions,
  type AppendResult,
  type Lease,
  type NewMessage,
  type SeparateLeaser,
  type SettleOptions,
  type SettleResult,
  type SharedChores,
  type SuspectGate,
} from '@litebus/core/adapter'
import {
  boundedDelayMs,
  normalizeUuid,
  readMessageQuery,
  readPurge,
  readRequeue,
  readRetention,
  completingOne,
} from '@litebus/core/internal'
import * as administration from './administration.ts'
import { append, takeTurns, type AppendContext } from './append.ts'
import type { AxisState } from './axis-state.ts'
import { createDeadLetterReader } from './dead-letters.ts'
import { batchAtLimit, leaseOrdinary, leaseSuspect } from './lease.ts'
import type { ResolvedOptions } from './options.ts'
import { checkLease, countRefundedRun, fenced, release, renew, settle, succeed } from './settle.ts'
import { type MemoryTransaction, type Transactions, explainError } from './transaction.ts'
import type { MemoryWorkSignal } from './work-signal.ts'
import { buryLostSignals } from './lost-signals.ts'
import { applyWakeUps } from './wake-ups.ts'

/** What the two stores of one storage share, and what each has of its own. */
export interface StoreParts {
  readonly options: ResolvedOptions
  readonly state: AxisState
  /** The state of the inbox, which has the senders of the messages of both stores. */
  readonly inbox: AxisState
  readonly transactions: Transactions
  readonly gate: SuspectGate
  readonly signal: MemoryWorkSignal
  readonly chores: SharedChores
}

/** Builds the store of one axis. */
export function createMemoryStore(parts: StoreParts): MessageStore<MemoryTransaction> {
  const { state, gate, signal, options } = parts
  const { clock } = options
  const { axis } = state
  const leaser = gateSuspects(createLeaser(parts), { axis, gate, clock })
  const statusCounts: MessageStore['statusCounts'] = (counting) =>
    attempt(() => administration.statusCounts(state, clock.now(), counting?.includeBlocked))
  return {
    axis,
    isVolatile: true,
    chores: parts.chores,
    leaseFeatures: {},
    append: (messages, appendOptions) => appendIn(parts, messages, appendOptions),
    ownsTransaction: (transaction) => parts.transactions.owns(transaction),
    appendWhenReady: (messages, appendOptions) => appendIn(parts, messages, appendOptions),
    ...leaser,
    checkLeases: (leases) => attempt(() => leases.map((lease) => checkLease(state, lease))),
    countRefundedRuns: (leases, kind) =>
      attempt(() => leases.map((lease) => countRefundedRun(state, lease, kind))),
    forward(lease, messages) {
      return leaser.completeInTransaction(lease, async (transaction) => {
        await appendIn(parts, messages, { transaction })
        // The copies of a corrected message have to absorb a repeat of its original.
        const { bodyDigest, rerunTerms } = state.byId.get(lease.id) ?? {}
        for (const { row } of parts.transactions.use(transaction).pending)
          Object.assign(row, { bodyDigest, rerunTerms })
        return { movedTo: messages[0]?.id }
      })
    },
    async lease(request) {
      if (request.woken === undefined) signal.seen()
      const { hasEnded, finished } = applyWakeUps(state, request, clock.now())
      const lost = finished.flatMap((job) => buryLostSignals(parts, job, clock.now()))
      const batch = batchAtLimit(state, request, clock.now()) ?? leaser.lease(request)
      if (!hasEnded && lost.length === 0) return batch
      const { parked, parkedMessages = [], ...rest } = await batch
      return {
        ...rest,
        parked: parked + lost.length,
        parkedMessages: [...parkedMessages, ...lost],
        // That end may have woken a parent in another group.
        ...(hasEnded && { nextDueInMs: 0 }),
      }
    },
    get: (id) =>
      attempt(() => {
        const row = state.byId.get(normalizeUuid(id))
        return row === undefined ? undefined : administration.recordOf(row, clock.now())
      }),
    query: (query) => attempt(() => administration.query(state, readMessageQuery(query), clock.now())),
    deadLetters: createDeadLetterReader(state, clock),
    requeue: (filter, requeueOptions) =>
      attempt(() => {
        const wanted = readRequeue(filter, requeueOptions)
        const result = administration.requeue(state, wanted, clock.now())
        signal.raise()
        return result
      }),
    purge: (filter, purgeOptions) =>
      attempt(() => {
        const purged = administration.purge(state, readPurge(filter, purgeOptions), clock.now())
        signal.raise()
        return purged
      }),
    statusCounts,
    queueStatistics: (counting) =>
      attempt(() => administration.queueStatistics(state, clock.now(), counting?.includeBlocked)),
    runRetention: async (request, elsewhere) =>
      administration.runRetention(parts, readRetention(request), clock.now(), undefined, elsewhere),
    async runGroupRetention(request, scope, elsewhere) {
      const wanted = readRetention(request)
      const done = await administration.runRetention(parts, wanted, clock.now(), scope, elsewhere)
      return { examined: Math.max(done.payloads, done.identities) }
    },
    schemaInfo: () => Promise.resolve({ installed: 1, expected: 1 }),
    waitForWork: (abort, maxWaitMs) => signal.wait(clock, abort, maxWaitMs),
    isWorkSignalDegraded: () => false,
    // There is no driver whose work an instrumentation could record.
    recordedBy: () => undefined,
    explainError,
    probe: () => Promise.resolve(),
  }
}

function createLeaser(parts: StoreParts): SeparateLeaser<MemoryTransaction> {
  const { state, signal, transactions, options } = parts
  const { clock } = options
  return {
    leaseOrdinary(request) {
      return attempt(() => leaseOrdinary(state, request, clock.now()))
    },
    leaseSuspect(request) {
      return attempt(() => leaseSuspect(state, request, clock.now()))
    },
    renew: (leases, leaseMs) =>
      attempt(() => leases.map((lease) => renew(state, lease, clock.now() + leaseMs))),
    settle(outcomes, settleOptions) {
      return attempt(() => {
        settleOptions?.signal?.throwIfAborted()
        const now = clock.now()
        const results = outcomes.map((outcome) => settle(state, outcome, now))
        if ([...state.groups.values()].some(({ lanes }) => lanes.size > 0)) signal.raise()
        return results
      })
    },
    release(leases, releaseOptions) {
      return attempt(() => {
        const delayMs = releaseOptions?.delayMs
        for (const lease of leases) release(state, lease, clock.now(), delayMs)
        if (boundedDelayMs(delayMs ?? 0) === 0) signal.raise()
      })
    },
    completeInTransaction: completingOne((leases, work, given) =>
      complete(parts, leases, { ...given, work }),
    ),
    completeBatchInTransaction: (leases, work, given) => complete(parts, leases, { ...given, work }),
    completeIn: (lease, transaction, completion = {}) =>
      attempt(() => {
        const open = transactions.use(transaction)
        const row = fenced(state, lease)
        if (row?.lease === undefined) return undefined
        const { expiresAt } = row.lease
        // Keep the lease from expiring until the transaction ends.
        row.lease.expiresAt = Number.POSITIVE_INFINITY
        const ended: PromiseWithResolvers<void> = Promise.withResolvers()
        row.completing = ended.promise
        open.ends.push((isCommitted) => {
          row.completing = undefined
          ended.resolve()
          if (isCommitted && fenced(state, lease) === row) succeed(state, row, clock.now(), completion)
          else if (row.lease !== undefined) row.lease.expiresAt = expiresAt
          signal.raise()
        })
        return {
          outcome: () =>
            Promise.resolve(open.isOpen ? 'unknown' : open.end === 'committed' ? 'committed' : 'rolledBack'),
        }
      }),
  }
}

async function appendIn(
  parts: StoreParts,
  prepared: readonly NewMessage[] | Promise<readonly NewMessage[]>,
  options: AppendOptions<MemoryTransaction> | undefined,
): Promise<readonly AppendResult[]> {
  const { state, transactions, options: resolved } = parts
  options?.signal?.throwIfAborted()
  const own = options?.transaction === undefined
  const transaction = own ? transactions.begin() : transactions.use(options.transaction)
  try {
    const context = (): AppendContext => ({
      state,
      transactions,
      transaction,
      now: resolved.clock.now(),
      maxPendingRows: resolved.maxPendingRows,
    })
    const messages = prepared instanceof Promise ? await prepared : prepared
    if (options?.ordering === 'commit') await untilAborted(takeTurns(context(), messages), options.signal)
    if (transaction.end === 'rolledBack') throw new TransactionEndedError()
    if (transaction.end === 'committed') {
      // The caller did not await the append, but its transaction committed, so the messages are still written.
      return await appendIn(
        parts,
        messages,
        options?.ordering === undefined ? {} : { ordering: options.ordering },
      )
    }
    const results = append(context(), messages)
    if (own) transaction.commit()
    return results
  } finally {
    if (own) transaction.rollback()
  }
}

async function complete(
  { state, options, transactions }: StoreParts,
  leases: readonly Lease[],
  {
    work,
    signal,
  }: SettleOptions & {
    readonly work: Parameters<MessageStore<MemoryTransaction>['completeBatchInTransaction']>[1]
  },
): Promise<SettleResult> {
  const transaction = transactions.begin()
  try {
    const completions = await untilAborted(
      transaction.run(async (handle) => work(handle)),
      signal,
    )
    const rows = leases.map((lease) => fenced(state, lease))
    if (!rows.every((row) => row !== undefined)) return 'leaseLost'
    transaction.commit()
    for (const [index, row] of rows.entries())
      succeed(state, row, options.clock.now(), completions?.[index] ?? {})
    return 'applied'
  } finally {
    transaction.rollback()
  }
}

/** Makes a synchronous operation a promise: what it throws becomes the rejection. */
function attempt<T>(work: () => T): Promise<T> {
  return new Promise((resolve) => {
    resolve(work())
  })
}
