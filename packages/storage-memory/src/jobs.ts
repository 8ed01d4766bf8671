import type { JobStore } from '@litebus/core/adapter'
import type { StoreParts } from './memory-store.ts'
import { stateOf } from './row.ts'
import { fenced, succeed } from './settle.ts'

/** Builds the jobs of an inbox. */
export function createMemoryJobs({
  state,
  signal,
  options: { clock },
}: Pick<StoreParts, 'state' | 'signal' | 'options'>): JobStore {
  return {
    read: (ids) =>
      Promise.resolve(
        [...new Set(ids)]
          .flatMap((id) => state.byId.get(id) ?? [])
          .map((row) => ({
            id: row.message.id,
            contractName: row.message.contractName,
            state: row.isCancelled === true ? 'cancelled' : stateOf(row, clock.now()),
            progress: row.progress,
            result: row.result,
            failure: row.place === 'dead' ? row.failures.at(-1) : undefined,
            movedTo: row.movedTo,
          })),
      ),
    setProgress(lease, progress) {
      const row = fenced(state, lease)
      if (row !== undefined) row.progress = progress
      return Promise.resolve()
    },
    async cancel(id) {
      const row = state.byId.get(id)
      while (row?.completing !== undefined) await row.completing
      if (row?.place !== 'queue') return false
      state.queueOf(row.message).due.remove([row])
      row.isCancelled = true
      succeed(state, row, clock.now(), {})
      signal.raise()
      return true
    },
  }
}
