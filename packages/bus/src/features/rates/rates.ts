/* The rate limits of groups, for steps and holds. `bucket.ts` has the rules. */
import { retry, type RateLimit } from '@litebus/core'
import { errorFields, type RetryResult, createLogThrottle } from '@litebus/core/adapter'
import { failureOfResult, isolateLogger, createKeyedQueue } from '@litebus/core/internal'
import type { Feature } from '../../background/feature.ts'
import type { BusPlan } from '../../plan/plan.ts'
import { hold, take, type BucketRule, type Claim, type Refusal } from './bucket.ts'

/** How long the limits of an operator are cached for a group that has no processor in this bus. */
const overrideCacheMs = 2000

/** The length of a hold whose `afterMs` is not a number, as when a response lacks `Retry-After`. */
const defaultHoldMs = 1000

/** The rate limits of one bus. Except in `find`, a group has its stored name. */
export interface Rates extends Pick<Feature<never>, 'describe'> {
  /** The stored name of a group in the option `groups`, if it has a `rateLimit`. */
  find(label: string): string | undefined
  /** Whether a group has a `rateLimit`, or an operator has given one to its processor in this bus. */
  isLimited(group: string): boolean
  /** Takes the tokens of an attempt, unless it has to wait. */
  take(group: string, claim: Claim): Promise<Refusal | undefined>
  /** Stores the hold that a result of `postpone` asks for, and returns the result that applies. Never rejects. */
  hold(group: string | undefined, result: RetryResult): Promise<RetryResult>
}

/** Whether a handler or step has returned `postpone` with `holdGroup`. */
export function holdsGroup(result: unknown): result is RetryResult {
  return (result as Partial<RetryResult> | null | undefined)?.holdGroup === true
}

interface Surroundings {
  /** The processor of a group, which follows the limits of operators. */
  readonly processorOf: (group: string) => { readonly rateLimit?: RateLimit | undefined } | undefined
  /** False in a test bus, whose waits take no real time. A step with a turn then borrows at once. */
  readonly mayLinger: boolean
}

/** Creates the rate limits of one store. */
export function createRates<TTransaction>(
  { options, storage, groups }: BusPlan<TTransaction>,
  { processorOf, mayLinger }: Surroundings,
): Rates {
  const { clock } = options
  const storedNameOf = (label: string): string =>
    (Object.hasOwn(options.groups, label) ? options.groups[label]?.storedAs : undefined) ?? label
  const configured = new Map<string, RateLimit | undefined>([
    ...Object.entries(options.groups).map(
      ([label, { rateLimit }]) => [storedNameOf(label), rateLimit] as const,
    ),
    ...groups.map((group) => [group.name, group.options.rateLimit] as const),
  ])
  const isLimited: Rates['isLimited'] = (group) =>
    (configured.get(group) ?? processorOf(group)?.rateLimit) !== undefined
  const throttle = createLogThrottle(clock)

  const overrides = new Map<string, { readonly at: number; readonly rate: RateLimit | false | undefined }>()
  async function rateOf(group: string): Promise<RateLimit | undefined> {
    const processor = processorOf(group)
    if (processor !== undefined) return processor.rateLimit
    let known = overrides.get(group)
    if (known === undefined || clock.monotonic() - known.at >= overrideCacheMs) {
      const desired = await storage.given.control.desiredLimits(group)
      overrides.set(group, (known = { at: clock.monotonic(), rate: desired?.rateLimit }))
    }
    return known.rate === false ? undefined : (known.rate ?? configured.get(group))
  }

  /** The calls for a group that arrive during a transaction share the next one. */
  type Call = (rate: RateLimit) => BucketRule
  const batches = new Map<
    string,
    { readonly calls: Call[]; readonly done: Promise<(Refusal | undefined)[]> }
  >()
  const inTurn = createKeyedQueue()
  async function applyAll(group: string, calls: readonly Call[]): Promise<(Refusal | undefined)[]> {
    const rate = await rateOf(group).finally(() => batches.delete(group))
    if (rate === undefined) return []
    return storage.inbox.rates.change(group, (stored, now) => {
      let bucket = stored
      const result = calls.map((call) => {
        const changed = call(rate)(bucket, now)
        bucket = changed.bucket
        return changed.result
      })
      return { bucket, result }
    })
  }
  async function apply(group: string, call: Call): Promise<Refusal | undefined> {
    let batch = batches.get(group)
    if (batch === undefined) {
      const calls: Call[] = []
      batches.set(
        group,
        (batch = { calls, done: Promise.resolve(inTurn(group, () => applyAll(group, calls))) }),
      )
    }
    const index = batch.calls.push(call) - 1
    return (await batch.done)[index]
  }

  const stepGroups = Object.entries(options.groups).flatMap(([label, { stepsOnly }]) =>
    stepsOnly === true ? storedNameOf(label) : [],
  )
  return {
    describe: () => (stepGroups.length > 0 ? { stepGroups } : {}),
    find: (label) => [storedNameOf(label)].find((group) => configured.get(group) !== undefined),
    isLimited,
    take(group, { cost, standing: given }) {
      const standing = given === 'hasTurn' && !mayLinger ? 'hasLingered' : given
      return apply(group, (rate) => take(rate, { cost, standing }))
    },
    async hold(group, result) {
      if (group === undefined || !isLimited(group)) return withoutRateLimit(result)
      const forMs = failureOfResult(result)?.retryAfterMs ?? defaultHoldMs
      await apply(group, (rate) => hold(rate, forMs)).catch((error: unknown) => {
        const count = throttle(group)
        if (count > 0)
          isolateLogger(options.logger).warn(
            'the hold of a group could not be stored, so only one message waits',
            {
              group,
              count,
              ...errorFields(error),
            },
          )
      })
      return { ...result, holdGroup: false }
    },
  }
}

function withoutRateLimit({ afterMs }: RetryResult): RetryResult {
  return Object.assign(
    retry({ code: 'HOLD_WITHOUT_RATE_LIMIT', ...(afterMs !== undefined && { afterMs }) }),
    {
      reason:
        'expected a rateLimit for holdGroup, found none; give the group of the handler a rateLimit, or name such a group in rateLimitOf of the step',
    },
  )
}
