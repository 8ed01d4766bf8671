import { isDeepStrictEqual } from 'node:util'
import type {
  LimitChange,
  LimitOverride,
  LimitPatch,
  LiveInstance,
  ProcessorLimits,
} from '@litebus/core/adapter'
import { describeTenantLimits } from '@litebus/core/internal'
import { limitReportsOf } from '@litebus/processing/internal'
import type { Context } from './options.ts'
import type { List } from './pages.ts'
import { countInstances } from './workers.ts'

/** Names a handler group, and who changes its limits for what reason. */
export type LimitRequest = Pick<LimitChange, 'group' | 'actor' | 'reason'>

/** The limits of a group. */
export interface LimitStatus {
  /** Those in effect, as its newest instance reports them. */
  readonly limits?: ProcessorLimits | undefined
  /** Those in the code of that instance. */
  readonly configuredLimits?: ProcessorLimits | undefined
  /** The change with which an operator has overridden them. */
  readonly limitChange?: LimitChange | undefined
  /** The number of running instances that do not apply the last change yet. */
  readonly pendingInstances?: number
  /** Set if it has no handler, but only steps. Its `concurrency` then has no effect. */
  readonly hasOnlySteps?: true
}

/** A change of limits in the audit. */
export interface LimitEntry extends LimitChange {
  /** What was done. */
  readonly action: 'setLimits' | 'resetLimits'
}

/** Changes the limits of handler groups at run time. An unknown group is rejected with an `ArgumentError`. For a plan, pass an action of the same name to `preview`. */
export interface LimitOperations {
  /** Reads the limits of a handler group. */
  limits(group: string): Promise<LimitStatus>
  /** Overrides limits on all instances within a few seconds, and after restarts. */
  setLimits(request: LimitRequest & LimitPatch): Promise<void>
  /** Returns to the limits in the code. */
  resetLimits(request: LimitRequest): Promise<void>
}

/** Overrides limits of a handler group, or returns it to those in its code. */
export type LimitAction =
  | ({ readonly action: 'setLimits'; readonly group: string } & LimitPatch)
  | { readonly action: 'resetLimits'; readonly group: string }

/** The limits of a group around a change. A limit is absent if it does not apply to the group, or no running instance reports it. */
export interface PlannedLimits {
  /** Those in effect. */
  readonly before: LimitOverride
  /** Those that the change leads to. */
  readonly after: LimitOverride
}

/** Whether a group has no handler, but only steps, which run in the slots of their workflows. */
export function hasOnlySteps(instances: readonly LiveInstance[], group: string): boolean {
  const isIn = (list: 'groups' | 'stepGroups'): boolean => instances.some((one) => one[list]?.includes(group))
  return isIn('stepGroups') && !isIn('groups')
}

/** Compares what the instances of a handler group report with the changes in effect. */
export function limitStatusOf(
  group: string,
  instances: readonly LiveInstance[],
  changes: readonly LimitChange[],
): LimitStatus {
  const reportOf = (some: readonly LiveInstance[]) => limitReportsOf(some, group).at(-1)
  const { limits, configuredLimits = limits } = reportOf(instances) ?? {}
  const limitChange = changes.find((change) => change.group === group)
  const pending = instances.filter(
    (one) =>
      countInstances([one], group).instances > 0 &&
      !isDeepStrictEqual(reportOf([one])?.override, limitChange?.override),
  )
  return {
    limits,
    configuredLimits,
    limitChange,
    pendingInstances: pending.length,
    ...(hasOnlySteps(instances, group) && { hasOnlySteps: true }),
  }
}

/** The changes of limits, newest first. */
export function limitList({ control }: Context): List<LimitEntry> {
  return async (range) =>
    (await control.limits.history(range)).map(({ item, position }) => ({
      item: { action: item.override === undefined ? 'resetLimits' : 'setLimits', ...item },
      position,
    }))
}

/** Limits or an override as text. */
export function describeLimits(limits: ProcessorLimits | LimitOverride): string {
  const { concurrency, globalConcurrency, rateLimit } = limits
  return [
    concurrency && `${String(concurrency)} per instance`,
    globalConcurrency === false
      ? 'no global limit'
      : globalConcurrency && `${String(globalConcurrency)} in all`,
    rateLimit === false
      ? 'no rate limit'
      : rateLimit && `${String(rateLimit.max)} per ${String(rateLimit.perMs / 1000)} s`,
    rateLimit && rateLimit.burst && `bursts of ${String(rateLimit.burst)}`,
    ...('tenantLimits' in limits ? describeTenantLimits(limits.tenantLimits) : []),
    'hasPlans' in limits && 'other limits by plan',
  ]
    .filter(Boolean)
    .join(', ')
}
