import type { Clock, Logger, MessageStore } from '@litebus/core'
import { isDeepStrictEqual } from 'node:util'
import {
  sleep,
  type ControlStore,
  type LeaseBatch,
  type LimitOverride,
  type ProcessorLimits,
  type ProcessorReport,
} from '@litebus/core/adapter'
import { pollingClock } from '@litebus/core/internal'
import { createPlans, type Plans } from './tenant-plans.ts'

/**
 * The operator's settings are read every two ticks of this length. The ticks come from `pollingClock`, which aligns
 * the periodic polls of a process. All processors thus read at the same moment, and their store can serve them with
 * one statement.
 */
const tickMs = 1000

/** Follows the pause and the limits that an operator has set for a group on all instances. */
export interface OperatorControl extends Pick<Plans, 'nextAnswer'> {
  /** Whether the group was paused at the last read. */
  readonly isPaused: boolean
  /**
   * True once the operator's settings have been read successfully. The processor must not lease before that,
   * because a restarted processor would otherwise ignore a pause or a limit that is in effect.
   */
  readonly isKnown: boolean
  /**
   * The contracts that were paused at the last read. A change replaces the list, so callers can detect it with
   * `===`.
   */
  readonly pausedContracts: readonly string[]
  /** The limits in effect. A change replaces the object, so callers can detect it with `===`. */
  readonly limits: ProcessorLimits
  /** How often an answer of `tenantLimits.overrides` has changed a plan. */
  readonly answers: number
  /** The limits and their origin, for operators. */
  report(): Pick<
    ProcessorReport,
    'limits' | 'override' | 'configuredLimits' | 'canPauseContracts' | 'pausedContracts'
  >
  /** Reads the operator's settings: the pause of the group, its limits, and the paused contracts. */
  read(): Promise<void>
  /** Reads the operator's settings every two seconds, until the signal aborts. */
  follow(signal: AbortSignal): Promise<void>
}

/** Is told what has changed. A `plan` comes with its key. */
export type ControlListener = (what: 'pause' | 'limits' | 'contracts' | 'plan', key?: string) => void

interface ControlOptions extends ProcessorLimits {
  readonly store: Pick<MessageStore, 'axis'>
  readonly control?: ControlStore | undefined
  readonly readsPauses?: (() => boolean) | undefined
  readonly group: string
  readonly name: string
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Creates the `OperatorControl` of a processor. It reads the operator's settings from `options.control`. If that
 * option is missing, nothing is ever paused, and the configured limits always apply.
 */
export function createOperatorControl(options: ControlOptions, onChange: ControlListener): OperatorControl {
  const { control, group, clock, logger } = options
  const fields = { processor: options.name, group }
  const plans = createPlans(options.tenantLimits, options, (key) => {
    operator.answers += 1
    onChange('plan', key)
  })
  const configuredLimits = { ...withOverride(options), tenantLimits: plans.limits }
  let override: LimitOverride | undefined

  const setPaused = (isPaused: boolean): void => {
    if (isPaused === operator.isPaused) return
    operator.isPaused = isPaused
    if (isPaused)
      logger.warn(
        'an operator has paused the handlers: litebus status shows the pause, and litebus doctor the command that ends it',
        fields,
      )
    else logger.info('an operator has resumed the handlers', fields)
    onChange('pause')
  }
  const setOverride = (desired: LimitOverride | undefined): void => {
    if (isDeepStrictEqual(desired, override)) return
    override = desired
    operator.limits = withOverride(configuredLimits, override)
    if (override === undefined) logger.info('an operator has reset the limits', fields)
    else
      logger.warn(
        "an operator's limits replace those in the code: litebus groups shows them, and litebus reset-limits <group> ends that",
        { ...fields, override: JSON.stringify(override) },
      )
    onChange('limits')
  }
  const setPausedContracts = (contracts: readonly string[]): void => {
    if (isDeepStrictEqual(contracts, operator.pausedContracts)) return
    operator.pausedContracts = contracts
    logger.info('an operator has paused or resumed a contract', { ...fields, paused: contracts.join(', ') })
    onChange('contracts')
  }
  const operator = {
    pausedContracts: [] as readonly string[],
    nextAnswer: () => plans.nextAnswer(),
    answers: 0,
    isPaused: false,
    isKnown: control === undefined,
    limits: configuredLimits as ProcessorLimits,
    report: (): ReturnType<OperatorControl['report']> => ({
      limits: reported(operator.limits),
      canPauseContracts: control?.pausedContracts !== undefined && options.readsPauses?.() !== false,
      ...(operator.pausedContracts.length > 0 && { pausedContracts: operator.pausedContracts }),
      ...(override && { override, configuredLimits: reported(configuredLimits) }),
    }),
    async read() {
      const [state = 'running', desired, contracts = []] = await Promise.all([
        control?.desiredState(group),
        control?.desiredLimits?.(group),
        control?.pausedContracts?.(options.store.axis),
      ])
      operator.isKnown = true
      setPaused(state !== 'running')
      setOverride(desired)
      setPausedContracts(contracts)
    },
    async follow(signal: AbortSignal) {
      while (control !== undefined) {
        for (let tick = 0; tick < 2; tick++) await sleep(pollingClock(clock), tickMs, signal)
        if (signal.aborted) return
        // A failed read is ignored, so the last known settings stay in effect. An outage of the store is already
        // reported by failing lease calls and by the health check.
        if (operator.isKnown) await operator.read().catch(() => undefined)
      }
    },
  }
  return operator
}

/** Repeats a lease call that has found nothing while the plan of a tenant was being looked up. Without the loop, nobody else would. */
export async function withPlans<T extends { readonly batch: LeaseBatch }>(
  operator: OperatorControl,
  lease: () => Promise<T>,
): Promise<T> {
  for (;;) {
    const { answers } = operator
    const leased = await lease()
    const { envelopes, parked, hasLimitedTenants } = leased.batch
    if (envelopes.length + parked > 0 || hasLimitedTenants !== true) return leased
    const answer = operator.nextAnswer()
    if (answer === undefined && answers === operator.answers) return leased
    await answer
  }
}

function withOverride(configured: ProcessorLimits, override: LimitOverride = {}): ProcessorLimits {
  const { concurrency, globalConcurrency, rateLimit, tenantLimits } = { ...configured, ...override }
  return {
    concurrency,
    globalConcurrency: globalConcurrency === false ? undefined : globalConcurrency,
    rateLimit: rateLimit === false ? undefined : rateLimit,
    tenantLimits,
  }
}

/** A report is stored as JSON, so it cannot have a function. */
function reported(limits: ProcessorLimits): ProcessorLimits {
  const { overrides, ...common } = limits.tenantLimits ?? {}
  return typeof overrides === 'function' ? { ...limits, tenantLimits: common, hasPlans: true } : limits
}
