/* Keeps a call by key from missing in silence because it names no tenant. A handler's sends inherit its tenant unseen. */
import { ArgumentError } from '@litebus/core'

/**
 * The error for a call that names no tenant, and has missed its key. With `withTenant`, only a tenant has that key. Otherwise the
 * call has inherited a tenant, but the key has none. The text names neither tenant nor key, since both can be personal data.
 */
export function missingTenant(kind: 'timer' | 'job', contractName: string, withTenant: boolean): Error {
  const finding = withTenant
    ? `only a tenant has this key; pass its tenantId, or tenantId: '' if you mean a ${kind} without a tenant`
    : `only a ${kind} without a tenant has this key, although the handler's message has one; pass tenantId: '' for that ${kind}, or the handler's tenantId`
  return new ArgumentError(
    `expected the tenant of the ${kind} of ${contractName}, found none, and ${finding}. Nothing was changed`,
  )
}

/** Prepares options for a check that refuses blank text. An empty `tenantId` says that the caller means no tenant. */
export function withoutEmptyTenant<T extends { readonly tenantId?: string | undefined }>(options: T): T {
  return options.tenantId === '' ? { ...options, tenantId: undefined } : options
}

/** Whether the caller's own store or another partition has the key. An outage of another partition does not fail the call. */
export async function isInAnyStore<TStore>(
  own: TStore,
  others: readonly TStore[],
  hasKey: (store: TStore) => Promise<boolean>,
): Promise<boolean> {
  const answers = [hasKey(own), ...others.map((store) => hasKey(store).catch(() => false))]
  return (await Promise.all(answers)).includes(true)
}
