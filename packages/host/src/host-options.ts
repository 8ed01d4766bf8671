import { OptionsError, type Clock, type Logger } from '@litebus/core'
import {
  isolateLogger,
  optionFaults,
  optional,
  rangeFaults,
  resolveOptions,
  type OptionShape,
} from '@litebus/core/adapter'

/** What a part is told when it has to stop. Parts take what they know: processors the grace, consumers the budget. */
export interface StopBudget {
  /** Milliseconds in all. */
  readonly budgetMs: number
  /** Milliseconds for work that is under way. */
  readonly graceMs: number
  /** Milliseconds to wait after that work was aborted. */
  readonly abortWaitMs: number
}

/** Something that a host starts and stops: a processor, an ingress, a consumer, a server, a pool. */
export interface HostedPart {
  /** Unique name, shown in reports. */
  readonly name: string
  /** Starts it; the next part starts when this has resolved. */
  readonly start?: () => unknown
  /** Stops it within its budget; the part before stops when this has resolved, or when the budget is over. */
  readonly stop?: (budget: StopBudget) => unknown
  /**
   * Milliseconds of the shutdown that are kept for this part, and that it may take. Without it the part gets an even
   * share of what is left for those like it; time that it does not use is left for the ones after it.
   * @defaultValue an even share
   */
  readonly stopBudgetMs?: number
  /** Resolves while the part can do its work, with `'degraded'` where something about it should be looked at. */
  readonly probe?: () => unknown
}

/** Options of {@link createHost}. */
export interface HostOptions {
  /** Parts in the order in which they start; they stop in the opposite order. */
  readonly parts: readonly HostedPart[]
  /**
   * One absolute deadline for the whole stop, in milliseconds. Kubernetes kills a container 30 s after it was told to
   * end, its `preStop` hook included, so the default leaves 5 s for that hook and the end of the process.
   * @defaultValue 25 000, or what `stopBudgetMs` of all parts need, at most 30 000
   */
  readonly shutdownBudgetMs?: number
  /** How long one probe may take, in milliseconds. @defaultValue 2000 */
  readonly probeTimeoutMs?: number
  /**
   * How long the process may live on after `run` has stopped the parts, or could not start them, in milliseconds:
   * together with `shutdownBudgetMs` the longest that a signal may take. A socket or timer that
   * something has left open must not keep it for ever: it is then ended with its exit code. `false` leaves that to the
   * application. @defaultValue 1000
   */
  readonly exitAfterMs?: number | false
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Time. @defaultValue the clock of the machine */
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
  name: 'text',
  start: 'function?',
  stop: 'function?',
  stopBudgetMs: {
    ...optional.any(undefined),
    check: (checks, option, budgetMs: number, { name }: HostedPart) => {
      checks.duration(`${option} of ${name}`, budgetMs)
    },
  },
  probe: 'function?',
}

function defaultBudgetMs({ parts }: HostOptions): number {
  return Math.min(30_000, Math.max(25_000, keptMs(parts)))
}

/** What is kept for parts with a budget of their own; a part that is none is named by the checks. */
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
    checks.text('part.name', name)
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
