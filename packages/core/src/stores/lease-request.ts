import { ArgumentError } from '../errors/errors.ts'
import { defaultGroup } from '../messages/group-copy.ts'
import { groupNameFormat, isGroupName, storeLimits } from '../messages/storable.ts'
import { optional, required, type OptionShape } from '../options/option-rules.ts'
import { rangeFaults, resolveGroup } from '../options/read-options.ts'
import type { ContractSelector, LeaseFeature, LeaseRequest, RateLimit } from '../ports/lease.ts'

/** Defaults of a {@link LeaseRequest}. */
export const leaseRequestDefaults: {
  /** Maximum rows of one ordering key in one lease. */
  readonly maxPerKey: number
  /** How a dead letter affects later messages of its ordering key. */
  readonly onKeyDeadLetter: 'block'
} = Object.freeze({ maxPerKey: 100, onKeyDeadLetter: 'block' })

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

/** The rules of the lease features, which are also options of a processor. */
export const leaseFeatureShape: OptionShape<Pick<LeaseRequest, LeaseFeature>> = {
  group: optional.that(optional.any(defaultGroup), isGroupName, groupNameFormat),
  globalConcurrency: optional.integer(undefined, { min: 1, max: 10_000 }),
  rateLimit: optional.checked(optional.kind('object?', undefined), (checks, name, given: RateLimit) => {
    checks.faults.push(...resolveGroup(`${name}.`, given, rateLimitShape).faults)
  }),
  fairTenants: optional.kind('boolean?', false),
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
