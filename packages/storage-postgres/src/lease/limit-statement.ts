import type { TenantLimit, TenantLimits } from '@litebus/core'
import type { LeaseRequest } from '@litebus/core/adapter'
import { burstOf, limitOfTenant } from '@litebus/core/internal'
import type { AxisNames } from '../sql/names.ts'
import { storedGroup } from '../sql/stored-message.ts'

/** Another owner used the allowance of a limited group first, or is leasing from it now. Internal only. */
export class NotAdmitted extends Error {}

/** The arguments that the functions of group limits start with. */
export function limitArguments({ group, globalConcurrency, rateLimit }: LeaseRequest): readonly unknown[] {
  return [storedGroup(group), ...limitValues({ concurrency: globalConcurrency, rateLimit })]
}

/** The argument `p_limits`: the limits by tenant, with the common ones under the empty name. */
export function tenantLimitsArgument(limits: TenantLimits): string {
  const named = Object.keys(limits.overrides ?? {}).map((tenant) => [
    tenant,
    limitValues(limitOfTenant(limits, tenant)),
  ])
  return JSON.stringify(Object.fromEntries([['', limitValues(limits)], ...named]))
}

function limitValues({ concurrency, rateLimit }: TenantLimit = {}): readonly (number | null)[] {
  const bucket =
    rateLimit === undefined ? [null, null] : [(rateLimit.max * 1000) / rateLimit.perMs, burstOf(rateLimit)]
  return [concurrency ?? null, ...bucket]
}

/** A `from` item with the rows of a lease function. */
export interface LeaseSource {
  readonly text: string
  readonly values: readonly unknown[]
}

/** Calls the function only if the group's limits admit `request.limit` rows, and charges those leased. Otherwise it has no rows. */
export function withinLimits(axis: AxisNames, request: LeaseRequest, source: LeaseSource): LeaseSource {
  const added = limitArguments(request)
  const places = added.map((_, index) => `$${String(source.values.length + index + 1)}`).join(', ')
  const values = [...source.values, ...added, request.limit]
  // Each subquery in a `where` is a one-time filter, which runs before the rows are produced.
  const text = `(with r as materialized (
      select * from ${source.text} where (select ${axis.fn('admit')}(${places}, $${String(values.length)})))
    select r.* from r where (select ${axis.fn('charge')}(${places},
      array(select r.o_seq::bigint from r where r.o_seq is not null))::text) is not null)`
  return { text, values }
}
