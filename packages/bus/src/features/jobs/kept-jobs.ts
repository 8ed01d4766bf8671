import type { JobStore, SagaStore } from '@litebus/core/adapter'

/**
 * A saga keeps an early job in its instance, and appends the copy at the start. Its row has both a result and the id of that
 * copy. This reports it as waiting meanwhile.
 */
export function withKeptJobs(store: JobStore, sagas: Pick<SagaStore, 'findKept'> | undefined): JobStore {
  return {
    setProgress: (lease, progress) => store.setProgress(lease, progress),
    cancel: (id) => store.cancel(id),
    async read(ids) {
      const records = await store.read(ids)
      const early = records.filter(({ movedTo, result }) => movedTo !== undefined && result !== undefined)
      if (early.length === 0) return records
      const kept = new Set(await sagas?.findKept?.(early.map(({ id }) => id)))
      return records.map((record) =>
        kept.has(record.id)
          ? { id: record.id, contractName: record.contractName, state: 'awaiting' }
          : record,
      )
    },
  }
}
