/* The actions `setLimits` and `resetLimits`. */
import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type { LimitChange, LimitOverride, LimitPatch, ListPosition } from '@litebus/core/adapter'
import { definedOptions, leaseFeatureShape } from '@litebus/core/internal'
import { onSelected, type Draft, type Terms } from './actions/draft.ts'
import { readShape, text } from './arguments.ts'
import { describeLimits, limitStatusOf, type LimitAction, type PlannedLimits } from './limits.ts'
import { note } from './notes/note.ts'
import type { Context } from './options.ts'
import { requireGroup } from './workers.ts'

const reset = { concurrency: null, globalConcurrency: null, rateLimit: null }

/** Whether a value is one of these actions. */
export function isChangeOfLimits(given: unknown): given is LimitAction {
  const { action } = Object(given) as { action?: unknown }
  return action === 'setLimits' || action === 'resetLimits'
}

/** Drafts a change of limits. Its plan is out of date once somebody else has changed them. */
export async function draftLimits(
  context: Context,
  given: LimitAction,
  { storedBy, left, isPlanned, isPreview }: Terms,
): Promise<Draft> {
  const values = { concurrency: 'any?', globalConcurrency: 'any?', rateLimit: 'any?' } as const
  const { group } = readShape<LimitAction>(
    { action: text, group: text, ...(given.action === 'setLimits' && values) },
    given,
  )
  const patch: LimitPatch = given.action === 'setLimits' ? readPatch(given) : reset
  if (context.partitioned !== undefined && [patch.globalConcurrency, patch.rateLimit].some(Boolean))
    throw new InvalidOperationError(
      'expected a single store for globalConcurrency and rateLimit, found partitions, each of which would apply the whole limit: set concurrency instead',
    )
  await requireGroup(context, group)
  const { limits: log } = context.control
  const status = limitStatusOf(group, await context.store.instances(), await log.current())
  const { configuredLimits: configured, limitChange, hasOnlySteps = false } = status
  if (typeof patch.concurrency === 'number' && hasOnlySteps)
    throw new InvalidOperationError(
      `The group ${group} has only steps, which run in the slots of their workflows: set concurrency for the group of the workflow, or set globalConcurrency`,
    )
  const withCode = (override: LimitPatch = {}): LimitOverride =>
    definedOptions<LimitOverride>({
      concurrency: hasOnlySteps ? undefined : (override.concurrency ?? configured?.concurrency),
      globalConcurrency:
        override.globalConcurrency ?? (configured && (configured.globalConcurrency ?? false)),
      rateLimit: override.rateLimit ?? (configured && (configured.rateLimit ?? false)),
    })
  const later = isPlanned && !isPreview ? await changeAfter(context, group, storedBy) : undefined
  const effects = onSelected('limited', 1)
  return {
    effects,
    omitted: [],
    notes: [note('limitsApply'), ...(configured ? [] : [note('limitsUnreported')])],
    refusal: later && note('limitsHaveChanged', { actor: later.actor, at: later.at.toISOString() }),
    details: {
      limits: {
        before: withCode(limitChange?.override),
        after: withCode({ ...limitChange?.override, ...patch }),
      },
    },
    async perform({ approval: { actor, reason } }) {
      if (left <= 0) return {}
      await log.record({ group, actor, reason }, patch)
      return { effects }
    },
  }
}

/** Each limit of a plan, with its values as text. */
export function describeLimitChange({
  before,
  after,
}: PlannedLimits): { name: keyof LimitOverride; before: string; after: string }[] {
  const describe = (limits: LimitOverride, name: keyof LimitOverride): string =>
    describeLimits({ [name]: limits[name] }) || 'as in the code'
  return (Object.keys(reset) as (keyof LimitOverride)[])
    .filter((name) => name in before || name in after)
    .map((name) => ({ name, before: describe(before, name), after: describe(after, name) }))
}

/** The last change of a group, if it was made after a time. */
async function changeAfter(
  { control }: Context,
  group: string,
  time: Date,
): Promise<LimitChange | undefined> {
  const limit = 100
  for (let after: ListPosition | undefined; ;) {
    const page = await control.limits.history({ limit, after })
    const later = page.filter(({ item }) => item.at > time)
    const found = later.find(({ item }) => item.group === group)
    if (found !== undefined || later.length < limit) return found?.item
    after = page.at(-1)?.position
  }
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
