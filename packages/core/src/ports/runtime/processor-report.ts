import type { Hold } from '../../api/handlers/handler-result.ts'
import type { Axis } from '../../api/messages/message-state.ts'
import type { LimitOverride } from '../operations/control-store.ts'
import type { RateLimit, TenantLimits } from '../queue/lease.ts'

/** The options that limit a group. */
export interface ProcessorLimits {
  /** Concurrent handlers in one instance. */
  readonly concurrency: number
  /** Concurrent handlers in all instances. */
  readonly globalConcurrency?: number | undefined
  /** Starts per period in all instances. */
  readonly rateLimit?: RateLimit | undefined
  /** The limits of each tenant in all instances. */
  readonly tenantLimits?: TenantLimits | undefined
  /** In a report: whether `overrides` is a function, which the report leaves out. */
  readonly hasPlans?: boolean
}

/** What a processor is doing. It has durations instead of times, since the clocks of hosts differ. */
export interface ProcessorReport {
  /** Its store. */
  readonly axis: Axis
  /** Its group, or `default`. */
  readonly group: string
  /** The owner of its leases. */
  readonly owner: string
  /** The limits in effect. */
  readonly limits: ProcessorLimits
  /** The limits of an operator that it applies. */
  readonly override?: LimitOverride | undefined
  /** With `override`: the limits that its options set. */
  readonly configuredLimits?: ProcessorLimits | undefined
  /** True if it follows the pauses of contracts, and its store declares that it applies them. */
  readonly canPauseContracts?: boolean
  /** The paused contracts that it leaves out; absent if there are none. */
  readonly pausedContracts?: readonly string[]
  /** Whether a key continues after a dead letter. */
  readonly skipsDeadLetters: boolean
  /** What keeps it from leasing more. */
  readonly waitsFor?:
    'concurrency' | 'globalConcurrency' | 'rateLimit' | 'tenantLimits' | 'hold' | 'broker' | undefined
  /** Whether the `concurrency` that it waits for is that of suspects, which run one at a time. */
  readonly waitsForSuspects?: boolean
  /** Milliseconds since it last leased or started a message, or since it was created. */
  readonly progressAgoMs: number
  /** Milliseconds since a lease last left no ready message behind. */
  readonly caughtUpAgoMs?: number | undefined
  /** For up to 20 contracts, an overdue message that it has lately released because its destination was unavailable. */
  readonly deferred?: readonly string[]
  /** Up to 100 encryption keys that it has lately lacked, each with the last message that it released. */
  readonly missingKeys?: readonly { readonly keyId: string; readonly messageId: string }[]
  /** Up to 20 messages that a saga has lately postponed, each with the attempts that it had used. */
  readonly holds?: readonly (Hold & { readonly id: string; readonly attempts: number })[]
  /** Up to 480 further held messages, by reason. They are apart from `holds` so that each reason is reported only once. */
  readonly furtherHolds?: readonly (Hold & {
    readonly messages: readonly { readonly id: string; readonly attempts: number }[]
  })[]
  /** Its 20 longest dispatches, of those that have run for a second. */
  readonly running: readonly {
    readonly id: string
    readonly elapsedMs: number
    readonly timeoutMs?: number | undefined
  }[]
}

/** The limits of a group that has only steps. Their `concurrency` is 0, since it has no processor. */
export type StepLimitReport = Pick<
  ProcessorReport,
  'group' | 'limits' | 'override' | 'configuredLimits' | 'waitsFor'
> & {
  /** Whether the instance follows a pause of the group. */
  readonly isPaused?: boolean
}
