/* What every store does with a lease request: its defaults, its validation, its filter and its limits. */
import { ArgumentError } from '../../api/errors/errors.ts'
import { defaultGroup } from '../../api/messages/group-copy.ts'
import type { NewMessage } from '../../api/messages/new-message.ts'
import { groupNameFormat, isGroupName, isStorableText, storeLimits } from '../../api/messages/storable.ts'
import { optional, required, type OptionShape } from '../../util/options/option-rules.ts'
import { rangeFaults, resolveGroup } from '../../util/options/read-options.ts'
import type {
  ContractSelector,
  LeaseRequest,
  RateLimit,
  TenantLimit,
  TenantLimits,
  LeaseBatch,
} from '../../ports/queue/lease.ts'
import type { ProcessorLimits } from '../../ports/runtime/processor-report.ts'

/** Defaults of a `LeaseRequest`. */
export const leaseRequestDefaults: {
  /** Maximum rows of one ordering key in one lease. */
  readonly maxPerKey: number
  /** How a dead letter affects later messages of its ordering key. */
  readonly onKeyDeadLetter: 'block'
} = Object.freeze({ maxPerKey: 100, onKeyDeadLetter: 'block' })

/**
 * The maximum number of rows of one ordering key that one lease call returns. With tenant limits, it is 1. The rows
 * of a key run one at a time, so any further row would only wait for the first, and would still count against the
 * tenant's concurrency and rate limit.
 */
export function maxPerKeyOf({ maxPerKey, tenantLimits }: LeaseRequest): number {
  return tenantLimits === undefined ? (maxPerKey ?? leaseRequestDefaults.maxPerKey) : 1
}

/** Whether a message matches the tenant and contract filters of a lease request. The group is not checked. */
export function matchesFilter(
  { tenants, contracts, handles, except, paused }: LeaseRequest,
  {
    contractName,
    contractVersion,
    tenantId = '',
  }: Pick<NewMessage, 'contractName' | 'contractVersion' | 'tenantId'>,
): boolean {
  const selects = ({ name, versions }: ContractSelector): boolean =>
    name === contractName && (versions?.includes(contractVersion) ?? true)
  return (
    (tenants?.includes(tenantId) ?? true) &&
    (contracts?.includes(contractName) ?? true) &&
    (handles?.some(selects) ?? true) &&
    paused?.includes(contractName) !== true &&
    except?.some(selects) !== true
  )
}

/** The range of `maxPerKey`. */
export const maxPerKeyRange: { readonly min: number; readonly max: number } = Object.freeze({
  min: 1,
  max: 10_000,
})

const rateLimitShape: OptionShape<RateLimit> = {
  max: required.integer({ min: 1, max: 1_000_000_000 }),
  perMs: required.duration({ min: 1, max: storeLimits.delayMs }),
  burst: optional.integer(undefined, { min: 1, max: 1_000_000_000 }),
}

const limitShape: OptionShape<TenantLimit> = {
  concurrency: optional.integer(undefined, { min: 1, max: 10_000 }),
  rateLimit: optional.checked(optional.kind('object?', undefined), (checks, name, given: RateLimit) => {
    checks.faults.push(...resolveGroup(`${name}.`, given, rateLimitShape).faults)
  }),
}

/**
 * The maximum number of tenants that may have their own limits in `overrides`. It is small because every lease call
 * validates and sends all these limits.
 */
const maxOverrides = 100

function tenantLimitFaults(name: string, limit: unknown): readonly string[] {
  return typeof limit === 'object' && limit !== null
    ? resolveGroup(`${name}.`, limit, limitShape).faults
    : [`expected ${name} to be { concurrency, rateLimit }, found ${String(limit)}`]
}

/**
 * Checks an answer of the function in `overrides`.
 *
 * @throws ArgumentError that names every fault.
 */
export function readTenantLimit(answer: unknown): TenantLimit | undefined {
  if (answer === undefined || answer === null) return undefined
  const faults = tenantLimitFaults('overrides()', answer)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return answer
}

const tenantLimitsShape: OptionShape<TenantLimits> = {
  ...limitShape,
  overrides: optional.checked(optional.any(undefined), (checks, name, given: unknown) => {
    if (typeof given === 'function') return
    if (typeof given !== 'object' || given === null) {
      checks.faults.push(
        `expected ${name} to be an object or a function, found ${given === null ? 'null' : typeof given}`,
      )
      return
    }
    const entries: [string, unknown][] = Object.entries(given)
    checks.that(
      !(Symbol.iterator in given),
      `expected ${name} to be an object with tenant ids as keys, found a collection`,
    )
    checks.that(
      entries.length <= maxOverrides,
      `expected at most ${String(maxOverrides)} tenants in ${name}, found ${String(entries.length)}: make it a function that looks them up`,
    )
    for (const [tenant, limit] of entries) {
      checks.that(
        tenant !== '' && isStorableText(tenant),
        `expected tenant ids as the keys of ${name}, found ${JSON.stringify(tenant)}`,
      )
      checks.faults.push(...tenantLimitFaults(`${name}.${tenant}`, limit))
    }
  }),
}

/**
 * The validation rules for the group, the limits and `fairTenants` of a lease request. These are also options
 * of a processor.
 */
export const leaseFeatureShape: OptionShape<Features> = {
  group: optional.that(optional.any(defaultGroup), isGroupName, groupNameFormat),
  globalConcurrency: limitShape.concurrency,
  rateLimit: limitShape.rateLimit,
  tenantLimits: optional.checked(
    optional.kind('object?', undefined),
    (checks, name, given: TenantLimits | null) => {
      checks.faults.push(...resolveGroup(`${name}.`, given ?? {}, tenantLimitsShape).faults)
      checks.that(
        (given?.concurrency ?? given?.rateLimit ?? given?.overrides) !== undefined,
        `expected concurrency, rateLimit or overrides in ${name}, found none`,
      )
    },
  ),
  fairTenants: optional.kind('boolean?', false),
}

type Features = Pick<
  LeaseRequest,
  'group' | 'globalConcurrency' | 'rateLimit' | 'fairTenants' | 'tenantLimits'
>

/**
 * Returns the group, the limits and `fairTenants` for a processor's lease requests. A setting that has its default
 * value is omitted.
 */
export function leaseFeaturesOf({
  group = defaultGroup,
  globalConcurrency,
  rateLimit,
  tenantLimits,
  fairTenants,
}: Pick<Features, 'group' | 'fairTenants'> & Omit<ProcessorLimits, 'concurrency'>): Features {
  return {
    ...(group === defaultGroup ? {} : { group }),
    ...(globalConcurrency === undefined ? {} : { globalConcurrency }),
    ...(rateLimit === undefined ? {} : { rateLimit }),
    ...(tenantLimits === undefined ? {} : { tenantLimits }),
    ...(fairTenants === true ? { fairTenants } : {}),
  }
}

function isSelector(given: Partial<ContractSelector> | null | undefined): boolean {
  const { name, versions = [] } = given ?? {}
  return typeof name === 'string' && Array.isArray(versions) && versions.every(Number.isSafeInteger)
}

const selectors = optional.that(
  optional.any(undefined),
  (given: unknown) => Array.isArray(given) && given.every(isSelector),
  'to be a list of { name, versions? }, with a contract name and a list of integers',
)

const ranges: Partial<OptionShape<LeaseRequest>> = {
  ...leaseFeatureShape,
  handles: selectors,
  except: selectors,
  owner: required.text,
  limit: required.integer({ min: 1, max: 10_000 }),
  maxBytes: optional.integer(undefined, { min: 1 }),
  leaseMs: required.duration({ min: 1 }),
  maxAttempts: required.integer({ min: 1 }),
  maxPerKey: optional.integer(leaseRequestDefaults.maxPerKey, { ...maxPerKeyRange, or: null }),
  runsPerTurn: optional.integer(1, maxPerKeyRange),
}

/**
 * Validates a lease request.
 *
 * @throws ArgumentError that names every fault.
 */
export function assertLeaseRequest(request: LeaseRequest): void {
  const faults = rangeFaults('', request, ranges)
  if (faults.length > 0) throw new ArgumentError(`lease request: ${faults.join('; ')}`)
}

/** Identifies a processor to a `SuspectGate` by its axis, owner and message filter. */
export function claimantOf(axis: string, request: LeaseRequest): string {
  const { owner, group, tenants, contracts, handles, except } = request
  return JSON.stringify([axis, owner, group, tenants, contracts, handles, except])
}

/** What the limits of a group allow now. A limit that is not set allows `Infinity`. */
export interface Allowance {
  /** Free slots of `globalConcurrency`. */
  readonly slots: number
  /** The tokens left in the token bucket of `rateLimit`. Each message takes one token. May be a fraction. */
  readonly tokens: number
  /** The rest of the group's hold, or 0. */
  readonly heldForMs: number
}

/**
 * The burst of a rate limit is the number of messages that may be leased at once. By default, it is what the rate
 * allows in this many milliseconds: for example, 50 messages at 500 per second. Without a burst, every message
 * would take a lease call, and high rates could not be reached.
 */
const defaultBurstMs = 100

/** Whether a request or a processor has a limit across instances. */
export function hasGroupLimit(options: Pick<ProcessorLimits, 'globalConcurrency' | 'rateLimit'>): boolean {
  return options.globalConcurrency !== undefined || options.rateLimit !== undefined
}

/** Whether it has such a limit, or `tenantLimits`. Only then do holds and the slots of steps apply to it. */
export function hasAnyLimit(options: Omit<ProcessorLimits, 'concurrency'>): boolean {
  return hasGroupLimit(options) || options.tenantLimits !== undefined
}

/** Whether a store must read the limits and holds of the group before it leases. */
export function isLimitedRequest(request: LeaseRequest): boolean {
  return hasAnyLimit(request) || request.obeysHolds === true
}

/** How many messages a rate limit allows at once, which is the capacity of its token bucket. */
export function burstOf({ max, perMs, burst }: RateLimit): number {
  return burst ?? Math.min(max, Math.ceil((max * defaultBurstMs) / perMs))
}

/** The number of messages that a request may lease. */
export function allowedCount({ limit }: LeaseRequest, { slots, tokens, heldForMs }: Allowance): number {
  return heldForMs > 0 ? 0 : Math.max(0, Math.min(limit, slots, Math.floor(tokens)))
}

/** The time until a rate limit allows the next message, given the fraction of a token that it has now. */
export function nextTokenInMs({ max, perMs }: RateLimit, tokens: number): number {
  return Math.ceil(((1 - tokens) * perMs) / max)
}

/** Builds the empty batch that a store returns when the group is held, or its concurrency or rate limit is used up. */
export function limitedBatch(
  { rateLimit }: LeaseRequest,
  { tokens, heldForMs }: Allowance,
  mayBeDue: boolean,
): LeaseBatch {
  if (heldForMs > 0)
    return {
      envelopes: [],
      parked: 0,
      more: false,
      ...(mayBeDue && { limitedBy: 'hold' }),
      nextDueInMs: Math.ceil(heldForMs),
    }
  const lacksToken = rateLimit !== undefined && tokens < 1
  return {
    envelopes: [],
    parked: 0,
    more: false,
    ...(mayBeDue ? { limitedBy: lacksToken ? 'rateLimit' : 'globalConcurrency' } : {}),
    ...(lacksToken ? { nextDueInMs: nextTokenInMs(rateLimit, tokens) } : {}),
  }
}

/** What a function in `overrides` gives the stores while the limits of a tenant are being looked up. Nothing starts under it. */
export const pendingPlan: TenantLimit = Object.freeze({ concurrency: 0 })

/** The limits of one key. */
export interface KeyLimit extends TenantLimit {
  /** Whether they are the common ones, and stand in for a plan that could not be looked up. */
  readonly isProvisional?: boolean
}

/** What a function in `overrides` gives the stores once the first lookup for a tenant has failed or hung for too long. */
export const unknownPlan: KeyLimit = Object.freeze({ isProvisional: true })

/** Whether the limits of a tenant are being looked up. */
export function isPlanPending(limits: TenantLimits | undefined, tenantId: string): boolean {
  return limitOfTenant(limits, tenantId)?.concurrency === pendingPlan.concurrency
}

/** The limit of one tenant, if it has any. Messages without a tenant have none. */
export function limitOfTenant(limits: TenantLimits | undefined, tenantId = ''): KeyLimit | undefined {
  if (limits === undefined || tenantId === '') return undefined
  const { overrides = {} } = limits
  const own: KeyLimit | undefined =
    typeof overrides === 'function'
      ? (overrides(tenantId) as TenantLimit | undefined)
      : Object.hasOwn(overrides, tenantId)
        ? overrides[tenantId]
        : undefined
  const { concurrency = limits.concurrency, rateLimit = limits.rateLimit } = own ?? {}
  if (own?.isProvisional === true) return { concurrency, rateLimit, isProvisional: true }
  return (concurrency ?? rateLimit) === undefined ? undefined : { concurrency, rateLimit }
}

/** Whether any tenant may have a rate limit. */
export function hasTenantRate(limits: TenantLimits = {}): boolean {
  if (typeof limits.overrides === 'function') return true
  return [limits, ...Object.values(limits.overrides ?? {})].some(({ rateLimit }) => rateLimit !== undefined)
}

/** One phrase for each limit, for operators. */
export function describeTenantLimits({
  concurrency,
  rateLimit,
  overrides = {},
}: TenantLimits = {}): string[] {
  const named = Object.keys(overrides).length
  return [
    ...(concurrency === undefined ? [] : [`${String(concurrency)} at once per tenant`]),
    ...(rateLimit === undefined
      ? []
      : [`${String(rateLimit.max)} in ${String(rateLimit.perMs / 1000)} s per tenant`]),
    ...(named === 0 ? [] : [`${String(named)} tenant override${named === 1 ? '' : 's'}`]),
  ]
}
