import type { Clock, ErrorContext, Failure, StoredMessage, TimeoutBudgetOptions } from '@litebus/core'
import type { Hold, LeasedEnvelope, ProcessorLimits } from '@litebus/core/adapter'
import type { DispatchOptions } from './run/dispatch.ts'
import type { HeldWork, WorkResult } from './held-work.ts'
import type { LeaseCalls, HeldLeases } from './held-leases.ts'
import type { DeadLetters } from './lease/leaser.ts'
import type { ProcessorMetrics } from './observe/metrics.ts'
import type { RunQueue } from './run/run-queue.ts'
import type { Settler } from './settle/settler.ts'
import type { SlotShare } from './run/shared-slots.ts'

/** Options of `createRunner`. */
export interface RunnerOptions extends DispatchOptions {
  /** The limits in effect. */
  readonly limits: () => ProcessorLimits
  /** How long a dispatch may take to end after its signal was aborted, in milliseconds. */
  readonly abortWaitMs: number
  /** How many messages may be dead-lettered during a dependency outage; undefined: no limit. */
  readonly timeoutBudget: Required<TimeoutBudgetOptions> | undefined
  /** Identifies a budget that outlives this runner. */
  readonly timeoutBudgetKey?: object
  /** Present if it shares `concurrency` with other processors. */
  readonly slots?: SlotShare | undefined
  /** Rows to run. */
  readonly queue: RunQueue
  /** Rows that this processor holds. */
  readonly held: HeldLeases
  /** Lease calls in flight. */
  readonly leaseCalls: LeaseCalls
  /** Persists outcomes. */
  readonly settler: Settler
  /** Time source. */
  readonly clock: Clock
  /** Measurements. */
  readonly metrics: ProcessorMetrics
  /** Whether queued rows must be released instead of started. */
  readonly releasesQueued: () => boolean
  /** Error callback; never throws. */
  readonly onError: (error: unknown, context: ErrorContext) => void
  /** Called for dead-lettered messages. */
  readonly onDeadLetters: (parked: DeadLetters) => void
  /** Called for a message that is retried instead of dead-lettered, because `timeoutBudget` allows no more dead letters. */
  readonly onKeptAlive: (messageId: string, failure: Failure) => void
  /** Called when a message is released because only another instance can process it. Returns the delay to apply. */
  readonly onNeedsOtherInstance: (message: StoredMessage, delayMs: number) => number
  /** Called when a message is released because its destination is unavailable. */
  readonly onDeferred: (message: StoredMessage, delayMs: number) => void
  /** Called when a handler postpones a message. */
  readonly onPostponed: (envelope: LeasedEnvelope, hold: Hold | undefined, delayMs: number) => void
  /** Called when a message is released for lack of an encryption key. Returns the delay to apply. */
  readonly onMissingKey: (message: StoredMessage, keyError: unknown) => number
  /** Called when the store has refused an outcome. Other held rows may have lost their leases too. */
  readonly onRefused: () => void
  /** Called for a row whose outcome or release could not be persisted. */
  readonly onPersistFailed: (work: HeldWork) => void
  /** Called whenever a row is done; `keyFreed`: its key has no queued or running rows left. */
  readonly onDone: (keyFreed: boolean, result: WorkResult) => void
  /** Called after free slots were filled from the queue: there may be capacity to lease more. */
  readonly onRoom: () => void
}
