import { isDeepStrictEqual } from 'node:util'
import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type {
  LimitChange,
  LimitOverride,
  LimitPatch,
  LiveInstance,
  ProcessorLimits,
} from '@litebus/core/adapter'
import { definedOptions, describeTenantLimits, leaseFeatureShape } from '@litebus/core/internal'
import { limitReportsOf } from '@litebus/processing/internal'
import { readShape, text } from './arguments.ts'
import type { Context } from './options.ts'
import type { List } from './pages.ts'
import { countInstances, requireGroup } from './workers.ts'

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
}

/** A change of limits in the audit. */
export interface LimitEntry extends LimitChange {
  /** What was done. */
  readonly action: 'setLimits' | 'resetLimits'
}

/** Changes the limits of handler groups at run time. An unknown group is rejected with an `ArgumentError`. */
export interface LimitOperations {
  /** Reads the limits of a handler group. */
  limits(group: string): Promise<LimitStatus>
  /** Overrides limits on all instances within a few seconds, and after restarts. */
  setLimits(request: LimitRequest & LimitPatch): Promise<void>
  /** Returns to the limits in the code. */
  resetLimits(request: LimitRequest): Promise<void>
}

const requestShape = { group: text, actor: text, reason: text }

/** Creates the operations on limits. */
export function createLimitOperations(context: Context): LimitOperations {
  const { limits: log } = context.control
  const record = async ({ group, actor, reason }: LimitRequest, patch: LimitPatch): Promise<void> => {
    await requireGroup(context, group)
    await log.record({ group, actor, reason }, patch)
  }
  return {
    async limits(group) {
      await requireGroup(context, readShape({ group: text }, { group }).group)
      return limitStatusOf(group, await context.store.instances(), await log.current())
    },
    async setLimits(request) {
      readShape<LimitRequest & LimitPatch>(
        { ...requestShape, concurrency: 'any?', globalConcurrency: 'any?', rateLimit: 'any?' },
        request,
      )
      const patch = readPatch(request)
      if (context.partitioned !== undefined && [patch.globalConcurrency, patch.rateLimit].some(Boolean))
        throw new InvalidOperationError(
          'expected a single store for globalConcurrency and rateLimit, found partitions, each of which would apply the whole limit: set concurrency instead',
        )
      if (
        typeof patch.concurrency === 'number' &&
        hasOnlySteps(await context.store.instances(), request.group)
      )
        throw new InvalidOperationError(
          `The group ${request.group} has only steps, which run in the slots of their workflows: set concurrency for the group of the workflow, or set globalConcurrency`,
        )
      await record(request, patch)
    },
    resetLimits: async (request) =>
      record(readShape(requestShape, request), {
        concurrency: null,
        globalConcurrency: null,
        rateLimit: null,
      }),
  }
}

/** Whether a group has no handler, but only steps, which run in the slots of their workflows. */
export function hasOnlySteps(instances: readonly LiveInstance[], group: string): boolean {
  const isIn = (list: 'groups' | 'stepGroups'): boolean => instances.some((one) => one[list]?.includes(group))
  return isIn('stepGroups') && !isIn('groups')
}

/** Checks the values by the rules of the options that they replace. */
function readPatch({ concurrency, globalConcurrency, rateLimit }: LimitPatch): LimitPatch {
  const patch = definedOptions<LimitPatch>({ concurrency, globalConcurrency, rateLimit })
  if (Object.keys(patch).length === 0)
    throw new ArgumentError('expected concurrency, globalConcurrency or rateLimit, found none')
  const values = Object.entries(patch).filter(
    ([name, value]) => value !== null && (value !== false || name === 'concurrency'),
  )
  readShape<object>(
    { ...leaseFeatureShape, concurrency: leaseFeatureShape.globalConcurrency },
    Object.fromEntries(values),
  )
  return patch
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
  return { limits, configuredLimits, limitChange, pendingInstances: pending.length }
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
