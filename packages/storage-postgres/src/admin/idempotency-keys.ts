/* Finds messages by an idempotency key without knowing their tenant. */
import type { AxisNames } from '../sql/names.ts'

/** All tenants that have an idempotency key. The query steps through the index of those keys from one tenant to the next. */
export function tenantsWithKeys({ message }: AxisNames): string {
  const firstTenant = (condition: string): string => `(select k.tenant from ${message} k
    where k.idempotency_key is not null and ${condition} order by k.tenant limit 1)`
  return `(with recursive t as (${firstTenant('true')} union all select n.tenant from t, lateral ${firstTenant('k.tenant > t.tenant')} n)
    select tenant from t)`
}

/**
 * The sequences of the messages with one of some idempotency keys. The unique index on those keys begins with the tenant, so
 * the keys are looked up in each of `tenants`. That is why all tenants are searched only on request, or for a text that
 * matches nothing else.
 */
export function rowsWithKeys({ message }: AxisNames, tenants: string, keys: string): string {
  return `(select f.seq from ${tenants} t(tenant), ${keys} u(key),
      lateral (select k.seq from ${message} k where k.tenant = t.tenant and k.idempotency_key = u.key offset 0) f)`
}
