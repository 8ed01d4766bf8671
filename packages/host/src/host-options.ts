import { OptionsError, type Clock, type Logger } from '@litebus/core'
import {
  optional,
  optionFaults,
  rangeFaults,
  required,
  resolveOptions,
  type OptionShape,
} from '@litebus/core/adapter'
import { isolateLogger, readOptions } from '@litebus/core/internal'

/**
 * The time limits passed to a part's `stop`. Each part uses the ones it needs: processors `graceMs`, consumers
 * `budgetMs`.
 */
export interface StopBudget {
  /** Total time for the stop, in milliseconds. */
  readonly budgetMs: number
  /** Time for in-flight work to finish, in milliseconds. */
  readonly graceMs: number
  /** Time to wait after that work is aborted, in milliseconds. */
  readonly abortWaitMs: number
}

/** Something that a host starts and stops: a processor, an ingress, a consumer, a server, a pool. */
export interface HostedPart {
  /** Unique name, shown in reports. */
  readonly name: string
  /** Starts it; the next part starts when this has resolved. */
  readonly start?: () => unknown
  /** Stops it within its budget. The previous part is stopped when this resolves or the budget runs out. */
  readonly stop?: (budget: StopBudget) => unknown
  /**
   * Shutdown time reserved for this part, in milliseconds; also its time limit. Parts without it share the remaining
   * time evenly. Time that a part does not use goes to the parts stopped after it.
   * @defaultValue an even share
   */
  readonly stopBudgetMs?: number
  /**
   * Fraction of the unreserved shutdown time that this part may use when its turn comes, from 0 to 1.
   * @defaultValue an even share
   */
  readonly stopShare?: number
  /** Health check: resolves if the part can do its work, with `'degraded'` or `{ degradedBy: reason }` if it needs attention. */
  readonly probe?: () => unknown
}

/** Options of {@link Host.run}. */
export interface RunOptions {
  /** Signals that begin the stop. @defaultValue SIGTERM and SIGINT */
  readonly signals?: readonly NodeJS.Signals[]
  /**
   * Runs after a signal, while all parts still work: close your HTTP server here. It may use half of the shutdown
   * budget; after that the parts are stopped anyway.
   */
  readonly beforeStop?: () => unknown
}

const runShape: OptionShape<RunOptions> = { signals: 'list?', beforeStop: 'function?' }

/**
 * Reads the argument of `run`.
 *
 * @throws OptionsError naming every fault.
 */
export function readRunOptions(given: readonly NodeJS.Signals[] | RunOptions): RunOptions {
  return Symbol.iterator in given ? { signals: given } : readOptions('run', given, { shape: runShape })
}

/** Options of {@link createHost}. */
export interface HostOptions {
  /** Parts in the order in which they start; they stop in the opposite order. */
  readonly parts: readonly HostedPart[]
  /**
   * Deadline for the whole shutdown, in milliseconds. Kubernetes kills a container 30 s after termination begins,
   * including its `preStop` hook, so the default leaves 5 s for that hook and for the process to exit.
   * @defaultValue 25 000, or the sum of all `stopBudgetMs` if that is more, at most 30 000
   */
  readonly shutdownBudgetMs?: number
  /** How long one probe may take, in milliseconds. @defaultValue 2000 */
  readonly probeTimeoutMs?: number
  /**
   * How long the process may keep running after `run` has stopped the parts or failed to start them, in milliseconds.
   * It then exits with its exit code, so that a leaked socket or timer cannot keep it alive. The time counts from the
   * last response to an HTTP request in progress. A shutdown after a signal takes at most
   * this plus `shutdownBudgetMs`. `false` leaves exiting to the application.
   * @defaultValue 1000
   */
  readonly exitAfterMs?: number | false
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
}

const shape: OptionShape<HostOptions> = {
  parts: 'list',
  shutdownBudgetMs: optional.derived(optional.duration(undefined), defaultBudgetMs),
  probeTimeoutMs: optional.duration(2000, { min: 1 }),
  exitAfterMs: optional.duration(1000, { or: false }),
  logger: optional.logger,
  clock: optional.clock,
}

const partShape: OptionShape<HostedPart> = {
  name: optional.checked(required.kind('text'), (checks, option, name) => {
    checks.text(`part.${option}`, name)
  }),
  start: 'function?',
  stop: 'function?',
  stopBudgetMs: optional.checked(
    optional.any(undefined),
    (checks, option, budgetMs: number, { name }: HostedPart) => {
      checks.duration(`${option} of ${name}`, budgetMs)
    },
  ),
  stopShare: optional.where(
    optional.any(undefined),
    (share: number) => share >= 0 && share <= 1,
    'to be from 0 to 1',
  ),
  probe: 'function?',
}

function defaultBudgetMs({ parts }: HostOptions): number {
  return Math.min(30_000, Math.max(25_000, keptMs(parts)))
}

/** The sum of all `stopBudgetMs`. Invalid parts count as 0; validation reports them. */
function keptMs(parts: readonly unknown[]): number {
  return parts.reduce<number>((sum, part) => {
    const { stopBudgetMs } = (part ?? {}) as Partial<HostedPart>
    return sum + (Number(stopBudgetMs) || 0)
  }, 0)
}

/**
 * Fills in the defaults.
 *
 * @throws OptionsError naming every fault.
 */
export function resolveHostOptions(given: HostOptions): Required<HostOptions> {
  const { options: resolved, checks } = resolveOptions<HostOptions, never>('host', given, { shape })
  const names = new Set<string>()
  const misnamed = resolved.parts.flatMap((part, index) =>
    optionFaults(`parts[${String(index)}].`, part, { shape: partShape }),
  )
  if (misnamed.length > 0) throw new OptionsError('host', misnamed)
  for (const part of resolved.parts) {
    const { name } = part
    checks.that(!names.has(name), `expected unique part names, found ${name} twice`)
    names.add(name)
    checks.faults.push(...rangeFaults('', part, partShape))
  }
  const kept = keptMs(resolved.parts)
  checks.that(
    !(kept > resolved.shutdownBudgetMs),
    `expected stopBudgetMs of all parts within shutdownBudgetMs (${String(resolved.shutdownBudgetMs)}), found ${String(kept)}`,
  )
  if (checks.faults.length > 0) throw new OptionsError('host', checks.faults)
  return Object.freeze({ ...resolved, logger: isolateLogger(resolved.logger) })
}
