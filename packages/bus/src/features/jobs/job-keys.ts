/* Finds a job by the idempotency key with which it was sent. */
import { ArgumentError, type JobKey, type TenantJobId } from '@litebus/core'
import { optionFaults, type JobStore } from '@litebus/core/adapter'
import { isStorableText, defaultGroup, keyOfGroupCopy } from '@litebus/core/internal'
import { missingTenant, withoutEmptyTenant } from '../../send/missing-tenant.ts'
import type { Subscriptions } from '../../subscriptions/subscriptions.ts'
import { checkTenant } from './list-jobs.ts'

/** The idempotency keys of the jobs in one store. */
export interface JobKeys {
  /** The keys that the row of a job can have. A caller that is in a transaction passes it. */
  storedKeys(contractName: string, key: string, transaction?: unknown): Promise<readonly string[]>
  /**
   * The id of the job, if it exists.
   *
   * @throws ArgumentError if no tenant is given, and only a tenant has the key.
   */
  find(contractName: string, key: JobKey): Promise<string | undefined>
}

/** The row of a handler group has a key of its own. One that was stored before any group had subscribed has the given key. */
export function createJobKeys(store: JobStore, { groupsOf, lineageOf, refresh }: Subscriptions): JobKeys {
  const storedKeys: JobKeys['storedKeys'] = async (contractName, key, transaction) => {
    if (!isStorableText(key)) return []
    await refresh(transaction)
    const lineages = [defaultGroup, ...groupsOf(contractName).map((group) => lineageOf(contractName, group))]
    return [...new Set(lineages)].map((lineage) => keyOfGroupCopy(key, lineage))
  }
  return {
    storedKeys,
    async find(contractName, { idempotencyKey, tenantId }) {
      const keys = await storedKeys(contractName, idempotencyKey)
      if (!isStorableText(tenantId ?? '')) return undefined
      const id = await store.findByKey(contractName, tenantId, keys)
      if ((id ?? tenantId) === undefined && (await store.hasKey(contractName, keys, true)))
        throw missingTenant('job', contractName, true)
      return id
    },
  }
}

/** @throws ArgumentError unless the value is a {@link JobKey} or a {@link TenantJobId}. */
export function checkJobKey(given: unknown): void {
  if (typeof given !== 'object' || given === null || !('idempotencyKey' in given || 'id' in given))
    throw new ArgumentError(
      `expected the id from the receipt of send, { id, tenantId } or { idempotencyKey }, found ${typeof given}`,
    )
  if ('id' in given) checkTenant((given as TenantJobId).tenantId)
  const faults =
    'id' in given
      ? optionFaults('', given as TenantJobId, { shape: { id: 'text', tenantId: 'any?' } })
      : optionFaults('', withoutEmptyTenant(given as JobKey), {
          shape: { idempotencyKey: 'text', tenantId: 'text?' },
        })
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
}
