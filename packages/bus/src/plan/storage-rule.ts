import type { PortRule } from '@litebus/core/adapter'
import { storageMembers } from '@litebus/processing/internal'

/** What a storage that is not partitioned must have. Without `savepoint`, a nested transaction would commit on its own. */
export function singleStorageRule(storage: { readonly transaction?: unknown } | null | undefined): PortRule {
  return {
    members: {
      ...storageMembers,
      forService: true,
      ...(storage?.transaction !== undefined && { savepoint: true }),
    },
  }
}
