import type { TenantLimit, TenantLimits } from '../../ports/lease.ts'

/** The limit of one tenant, if it has any. Messages without a tenant have none. */
export function limitOfTenant(limits: TenantLimits | undefined, tenantId = ''): TenantLimit | undefined {
  if (limits === undefined || tenantId === '') return undefined
  const { overrides = {} } = limits
  const own = Object.hasOwn(overrides, tenantId) ? overrides[tenantId] : undefined
  const { concurrency = limits.concurrency, rateLimit = limits.rateLimit } = own ?? {}
  return (concurrency ?? rateLimit) === undefined ? undefined : { concurrency, rateLimit }
}

/** Whether any tenant has a rate limit. */
export function hasTenantRate(limits: TenantLimits = {}): boolean {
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
