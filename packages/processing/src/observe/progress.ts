import type { Clock, Logger, StoredMessage } from '@litebus/core'
import {
  errorFields,
  type Axis,
  type Hold,
  type LeaseBatch,
  type LeasedEnvelope,
  type ProcessorReport,
  createLogThrottle,
} from '@litebus/core/adapter'
import { missingKeyOf } from '@litebus/core/internal'
import { deploymentDelayMs } from '../policies/deployment-delay.ts'
import { overdueMs } from '../diagnosis/situation.ts'
import type { HeldLeases } from '../held-leases.ts'

/** Keeps what a processor reports to operators. */
export interface Progress {
  /** Records the result of a lease call. */
  leased(batch: LeaseBatch): void
  /**
   * Records a message that is released with a delay because its dispatch could not proceed, for example because its
   * destination is unavailable. A message that a handler has postponed is recorded by `postponed` instead.
   */
  readonly deferred: (message: StoredMessage, delayMs: number) => void
  /** Records why a message is postponed. */
  readonly postponed: (envelope: LeasedEnvelope, hold: Hold | undefined, delayMs: number) => void
  /** Records a message that waits for an encryption key, and returns its delay. */
  readonly lacksKey: MissingKeys['defer']
  /**
   * Returns the processor's status report. `blockedBy` says what currently keeps the processor from leasing, if
   * anything.
   */
  report(blockedBy: ProcessorReport['waitsFor'] | 'pause'): Omit<ProcessorReport, 'limits'>
}

interface ProgressOptions {
  readonly store: { readonly axis: Axis }
  readonly group: string
  readonly onKeyDeadLetter: string
  readonly clock: Clock
  readonly logger: Logger
}

type HeldMessage = Required<ProcessorReport>['holds'][number]

/** How many messages, or reasons, one list of a report describes in full. */
const maxSampled = 20
/** How many held messages a report names, so that `doctor` can count them. */
const maxHeld = 500

/**
 * Creates the `Progress` of one processor. Messages that simply run and finish cause no work here, because `report`
 * reads the running messages from `held` on demand.
 */
export function createProgress(options: ProgressOptions, owner: string, held: HeldLeases): Progress {
  const { clock, store, group } = options
  let leasedAt = clock.monotonic()
  let caughtUpAt: number | undefined
  let limit: ProcessorReport['waitsFor']
  let hasSuspects = false
  const deferred = createSample<string>(clock, maxSampled)
  const holds = createSample<HeldMessage>(clock, maxHeld)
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
      // `withheld` means that the store holds messages back for a suspect, which can start only when all slots are
      // free. That is reported as waiting for `concurrency`.
      limit = limitedBy ?? (withheld === true ? 'concurrency' : more ? limit : undefined)
      if (hasLimitedTenants === true) limit ??= 'tenantLimits'
      // The time of a hold must not look like a stall afterwards.
      if (envelopes.length > 0 || limitedBy === 'hold') leasedAt = clock.monotonic()
      caughtUpAt = more || limit !== undefined ? undefined : clock.monotonic()
    },
    report(blockedBy) {
      const now = clock.monotonic()
      if (blockedBy === 'pause' || blockedBy === 'broker') {
        // Restart the measurement of progress, so that the time spent paused or without a broker does not look like
        // a stall once the processor has resumed.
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
        ...reportOfHolds(holds.values()),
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

/**
 * Keeps entries for up to 20 released messages. An entry expires `overdueMs` after its message has become due
 * again, that is, `delayMs + overdueMs` after the last `put`.
 */
function createSample<T>(
  clock: Clock,
  maxSize: number,
): {
  put(key: string, value: T, delayMs: number): void
  delete(key: string): void
  values(): T[]
} {
  const entries = new Map<string, { readonly value: T; readonly until: number }>()
  return {
    put(key, value, delayMs) {
      if (entries.size < maxSize || entries.has(key))
        entries.set(key, { value, until: clock.monotonic() + delayMs + overdueMs })
    },
    delete: (key) => void entries.delete(key),
    values() {
      for (const [key, { until }] of entries) if (until < clock.monotonic()) entries.delete(key)
      return [...entries.values()].map(({ value }) => value)
    },
  }
}

function reportOfHolds(all: readonly HeldMessage[]): Pick<ProcessorReport, 'holds' | 'furtherHolds'> {
  const byReason = new Map<string, Hold & { messages: { id: string; attempts: number }[] }>()
  for (const { id, attempts, ...hold } of all.slice(maxSampled)) {
    const alike = byReason.get(hold.text) ?? { ...hold, messages: [] }
    alike.messages.push({ id, attempts })
    byReason.set(hold.text, alike)
  }
  return {
    holds: all.slice(0, maxSampled),
    ...(byReason.size > 0 && { furtherHolds: [...byReason.values()].slice(0, maxSampled) }),
  }
}

/**
 * Messages that wait for the same encryption key are retried this many milliseconds apart, so that a large backlog
 * does not keep the store busy.
 */
const spacingMs = 2
const longestDelayMs = 10 * 60_000
const maxKeys = 100

/** Paces and reports the messages that wait for an encryption key. */
interface MissingKeys {
  /** Records a message, and returns the delay for its release. */
  readonly defer: (message: StoredMessage, keyError: unknown) => number
  /** Returns the missing encryption keys, each with the id of one message that waits for it. */
  report(): Pick<ProcessorReport, 'missingKeys'>
}

/** Creates the tracker of missing encryption keys for one processor. */
function createMissingKeys({
  clock,
  logger,
}: {
  readonly clock: Clock
  readonly logger: Logger
}): MissingKeys {
  const throttle = createLogThrottle(clock, 60_000)
  const waiting = new Map<
    string,
    { readonly messageId: string; readonly turnAt: number; readonly until: number }
  >()
  /**
   * Each message whose encryption key is missing gets a retry time. `waiting` stores the latest such time (`turnAt`)
   * per key, for up to `maxKeys` keys. This variable stores it for all other keys together.
   */
  let sharedTurnAt = 0
  const prune = (): void => {
    for (const [keyId, { until }] of waiting) if (until < clock.monotonic()) waiting.delete(keyId)
  }
  return {
    defer({ id: messageId, contractName, createdAt }, keyError) {
      const keyId = missingKeyOf(keyError) ?? ''
      const now = clock.monotonic()
      if (!waiting.has(keyId)) prune()
      const hasRoom = waiting.has(keyId) || waiting.size < maxKeys
      const lastTurnAt = hasRoom ? (waiting.get(keyId)?.turnAt ?? now) : sharedTurnAt
      const turnAt = Math.min(Math.max(now, lastTurnAt) + spacingMs, now + longestDelayMs)
      // Round the delay to whole seconds, because releasing messages takes one statement for each distinct delay.
      const delayMs =
        Math.round(Math.max(turnAt - now, deploymentDelayMs(createdAt, clock.now())) / 1000) * 1000
      if (hasRoom) waiting.set(keyId, { messageId, turnAt, until: now + delayMs + overdueMs })
      else sharedTurnAt = turnAt
      const count = throttle('')
      if (count > 0)
        logger.warn('messages wait for an encryption key', {
          messageId,
          contractName,
          count,
          ...errorFields(keyError),
        })
      return delayMs
    },
    report() {
      prune()
      return waiting.size === 0
        ? {}
        : { missingKeys: [...waiting].map(([keyId, { messageId }]) => ({ keyId, messageId })) }
    },
  }
}
