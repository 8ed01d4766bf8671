import type { Clock, Logger, StoredMessage } from '@litebus/core'
import type { Axis, Hold, LeaseBatch, LeasedEnvelope, ProcessorReport } from '@litebus/core/adapter'
import { overdueMs } from '@litebus/core/internal'
import type { HeldLeases } from '../held-work.ts'
import { createMissingKeys, type MissingKeys } from '../missing-keys.ts'

/** Keeps what a processor reports to operators. */
export interface Progress {
  /** Records the result of a lease call. */
  leased(batch: LeaseBatch): void
  /** Records a message that is released without an attempt, although no handler has asked for that. */
  readonly deferred: (message: StoredMessage, delayMs: number) => void
  /** Records why a message is postponed. */
  readonly postponed: (envelope: LeasedEnvelope, hold: Hold | undefined, delayMs: number) => void
  /** Records a message that waits for an encryption key, and returns its delay. */
  readonly lacksKey: MissingKeys['defer']
  /** Describes the processor. `blockedBy` is what keeps it from calling the store. */
  report(blockedBy: ProcessorReport['waitsFor'] | 'pause'): Omit<ProcessorReport, 'limits'>
}

interface ProgressOptions {
  readonly store: { readonly axis: Axis }
  readonly group: string
  readonly onKeyDeadLetter: string
  readonly clock: Clock
  readonly logger: Logger
}

/** Creates the record. It does no work for each message. */
export function createProgress(options: ProgressOptions, owner: string, held: HeldLeases): Progress {
  const { clock, store, group } = options
  let leasedAt = clock.monotonic()
  let caughtUpAt: number | undefined
  let limit: ProcessorReport['waitsFor']
  let hasSuspects = false
  const deferred = createSample<string>(clock)
  const holds = createSample<Required<ProcessorReport>['holds'][number]>(clock)
  const missingKeys = createMissingKeys(options)
  return {
    lacksKey: missingKeys.defer,
    deferred({ id, contractName, createdAt }, delayMs) {
      if (clock.now() - createdAt.getTime() > overdueMs) deferred.put(contractName, id, delayMs)
    },
    postponed({ message: { id }, attempt }, hold, delayMs) {
      if (hold === undefined) holds.delete(id)
      else holds.put(id, { ...hold, id, attempts: attempt - 1 }, delayMs)
    },
    leased({ envelopes, more, limitedBy, withheld, hasLimitedTenants }) {
      hasSuspects = limitedBy === undefined && withheld === true
      // A suspect waits until all slots are free.
      limit = limitedBy ?? (withheld === true ? 'concurrency' : more ? limit : undefined)
      if (hasLimitedTenants === true) limit ??= 'tenantLimits'
      if (envelopes.length > 0) leasedAt = clock.monotonic()
      caughtUpAt = more || limit !== undefined ? undefined : clock.monotonic()
    },
    report(blockedBy) {
      const now = clock.monotonic()
      if (blockedBy === 'pause' || blockedBy === 'broker') {
        // That time must not look like a stall once the processor has resumed.
        leasedAt = now
        caughtUpAt = undefined
      }
      const running = held
        .all()
        .filter(({ stage }) => stage === 'running')
        .sort((a, b) => a.startedAt - b.startedAt)
      return {
        axis: store.axis,
        group,
        owner,
        skipsDeadLetters: options.onKeyDeadLetter === 'skip',
        waitsFor: blockedBy === 'pause' ? undefined : (blockedBy ?? limit),
        ...(hasSuspects && blockedBy === undefined && { waitsForSuspects: true }),
        progressAgoMs: Math.round(now - Math.max(leasedAt, running.at(-1)?.startedAt ?? leasedAt)),
        caughtUpAgoMs: caughtUpAt === undefined ? undefined : Math.round(now - caughtUpAt),
        deferred: deferred.values(),
        holds: holds.values(),
        ...missingKeys.report(),
        running: running
          .filter(({ startedAt }) => now - startedAt >= 1000)
          .slice(0, 20)
          .map(({ envelope, startedAt, policy: { executionBudgetMs } }) => ({
            id: envelope.message.id,
            elapsedMs: Math.round(now - startedAt),
            timeoutMs: Number.isFinite(executionBudgetMs) ? executionBudgetMs : undefined,
          })),
      }
    },
  }
}

/** Keeps entries for up to 20 released messages, each until its next turn is overdue. */
function createSample<T>(clock: Clock): {
  put(key: string, value: T, delayMs: number): void
  delete(key: string): void
  values(): T[]
} {
  const entries = new Map<string, { readonly value: T; readonly until: number }>()
  return {
    put(key, value, delayMs) {
      if (entries.size < 20 || entries.has(key))
        entries.set(key, { value, until: clock.monotonic() + delayMs + overdueMs })
    },
    delete: (key) => void entries.delete(key),
    values() {
      for (const [key, { until }] of entries) if (until < clock.monotonic()) entries.delete(key)
      return [...entries.values()].map(({ value }) => value)
    },
  }
}
