import { isDeepStrictEqual } from 'node:util'
import { sleep, type LimitOverride, type ProcessorLimits, type ProcessorReport } from '@litebus/core/adapter'
import { pollingClock, wiringOf, type CompleteStore } from '@litebus/core/internal'
import type { ResolvedProcessorOptions } from '../processor-options.ts'

/** Processors read at every second tick of the other polls, so that their store can answer all with one statement. */
const tickMs = 1000

/** Follows the pause and the limits that an operator has set for a group on all instances. */
export interface OperatorControl {
  /** Whether the group was paused at the last read. */
  readonly isPaused: boolean
  /** False until the first read has succeeded. Nothing may be leased before, or a restart would bypass a pause or a limit. */
  readonly isKnown: boolean
  /** The contracts that were paused at the last read. Each change makes a new list. */
  readonly pausedContracts: readonly string[]
  /** The limits in effect. Each change makes a new object. */
  readonly limits: ProcessorLimits
  /** The limits and their origin, for operators. */
  report(): Pick<
    ProcessorReport,
    'limits' | 'override' | 'configuredLimits' | 'canPauseContracts' | 'pausedContracts'
  >
  /** Reads the desired state and limits. */
  read(): Promise<void>
  /** Reads them regularly until the signal aborts. */
  follow(signal: AbortSignal): Promise<void>
}

/** Creates the control of a processor. Without `control`, nothing ever changes. */
export function createOperatorControl(
  options: Pick<ResolvedProcessorOptions<never>, 'control' | 'group' | 'name' | 'clock' | 'logger'> &
    ProcessorLimits & { readonly store: Pick<CompleteStore, 'axis' | 'leaseFeatures'> },
  onChange: (what: 'pause' | 'limits' | 'contracts') => void,
): OperatorControl {
  const { control, group, clock, logger } = options
  const fields = { processor: options.name, group }
  const configuredLimits = withOverride(options)
  const storeCanPause = options.store.leaseFeatures.paused === true
  let override: LimitOverride | undefined

  const setPaused = (isPaused: boolean): void => {
    if (isPaused === operator.isPaused) return
    operator.isPaused = isPaused
    if (isPaused)
      logger.warn(
        'an operator has paused the handlers: litebus status shows the pause, and litebus resume [group] ends it',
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
    if (!storeCanPause && contracts.length > 0)
      logger.warn(
        'paused contracts may keep running, because the store lacks paused in leaseFeatures: use a storage that has this feature',
        fields,
      )
    onChange('contracts')
  }
  const operator = {
    pausedContracts: [] as readonly string[],
    isPaused: false,
    isKnown: control === undefined,
    limits: configuredLimits,
    report: (): ReturnType<OperatorControl['report']> => ({
      limits: operator.limits,
      canPauseContracts:
        storeCanPause &&
        control?.pausedContracts !== undefined &&
        wiringOf(control).readsPauses?.() !== false,
      ...(storeCanPause &&
        operator.pausedContracts.length > 0 && { pausedContracts: operator.pausedContracts }),
      ...(override && { override, configuredLimits }),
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
        // The last known state stays in effect during an outage, which the lease calls and health checks report.
        if (operator.isKnown) await operator.read().catch(() => undefined)
      }
    },
  }
  return operator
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
