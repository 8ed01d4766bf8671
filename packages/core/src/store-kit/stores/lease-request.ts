import { ArgumentError } from '../../api/errors/errors.ts'
import { defaultGroup } from '../../api/messages/group-copy.ts'
import type { NewMessage } from '../../api/messages/new-message.ts'
import { groupNameFormat, isGroupName, isStorableText, storeLimits } from '../../api/messages/storable.ts'
import { optional, required, type OptionShape } from '../../util/options/option-rules.ts'
import { rangeFaults, resolveGroup } from '../../util/options/read-options.ts'
import type {
  ContractSelector,
  LeaseFeature,
  LeaseRequest,
  RateLimit,
  TenantLimit,
  TenantLimits,
} from '../../ports/lease.ts'
import type { ProcessorLimits } from '../../ports/processor-report.ts'

/** Defaults of a {@link LeaseRequest}. */
export const leaseRequestDefaults: {
  /** Maximum rows of one ordering key in one lease. */
  readonly maxPerKey: number
  /** How a dead letter affects later messages of its ordering key. */
  readonly onKeyDeadLetter: 'block'
} = Object.freeze({ maxPerKey: 100, onKeyDeadLetter: 'block' })

/** The longest run of a key. Under tenant limits, the later rows of a run would hold slots and tokens without running. */
export function maxPerKeyOf({ maxPerKey, tenantLimits }: LeaseRequest): number {
  return tenantLimits === undefined ? (maxPerKey ?? leaseRequestDefaults.maxPerKey) : 1
}

/** Whether the filter of a request admits a message, apart from its group. */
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

/** Every lease call checks and sends them. */
const maxOverrides = 100

const tenantLimitsShape: OptionShape<TenantLimits> = {
  ...limitShape,
  overrides: optional.checked(optional.kind('object?', undefined), (checks, name, given: object) => {
    const entries: [string, unknown][] = Object.entries(given)
    checks.that(
      !(Symbol.iterator in given),
      `expected ${name} to be an object with tenant ids as keys, found a collection`,
    )
    checks.that(
      entries.length <= maxOverrides,
      `expected at most ${String(maxOverrides)} tenants in ${name}, found ${String(entries.length)}: give each class of tenants a group`,
    )
    for (const [tenant, limit] of entries) {
      checks.that(
        tenant !== '' && isStorableText(tenant),
        `expected tenant ids as the keys of ${name}, found ${JSON.stringify(tenant)}`,
      )
      if (typeof limit === 'object' && limit !== null)
        checks.faults.push(...resolveGroup(`${name}.${tenant}.`, limit, limitShape).faults)
      else
        checks.faults.push(
          `expected ${name}.${tenant} to be { concurrency, rateLimit }, found ${String(limit)}`,
        )
    }
  }),
}

/** The rules of the lease features, which are also options of a processor. */
export const leaseFeatureShape: OptionShape<Pick<LeaseRequest, LeaseFeature | 'tenantLimits'>> = {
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

type Features = Pick<LeaseRequest, LeaseFeature | 'tenantLimits'>

/** The lease features that a processor's options use. */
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

/** Identifies a processor to a {@link SuspectGate} by its axis, owner and message filter. */
export function claimantOf(axis: string, request: LeaseRequest): string {
  const { owner, group, tenants, contracts, handles, except } = request
  return JSON.stringify([axis, owner, group, tenants, contracts, handles, except])
}
