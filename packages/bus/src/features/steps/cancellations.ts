/* A cancellation is stored by any process, and does not end the lease. So the runs that clean up have to ask for it. */
import type { Clock } from '@litebus/core'
import type { Timer, WorkflowLifetime } from '@litebus/core/adapter'
import { coalesce, inFreshContext } from '@litebus/core/internal'

/** How often they ask while a step is running. */
const pollMs = 1000

/** Tells the runs of one bus of their cancellations. */
export interface Cancellations {
  /** Calls `onCancel` with the time of a row's cancellation, until the returned function is called. */
  watch(id: string, onCancel: (at: number) => void): () => void
  /** Resolves when the run of a row has learnt of a cancellation that is stored by now. */
  check(id: string): Promise<void>
  /** Asks for all runs at once, because this process has cancelled a job. Never rejects. */
  checkAll(): Promise<void>
}

/** The reads of all runs share their statements. */
export function createCancellations(
  store: Pick<WorkflowLifetime, 'readCancellations'>,
  clock: Clock,
): Cancellations {
  const watchers = new Set<{ readonly id: string; readonly onCancel: (at: number) => void }>()
  let timer: Timer | undefined
  const read = coalesce(async (ids: readonly (readonly string[])[]) => {
    const cancelled = await inFreshContext(() => store.readCancellations([...new Set(ids.flat())]))
    for (const { id, onCancel } of cancelled.size > 0 ? watchers : []) {
      const at = cancelled.get(id)
      if (at !== undefined) onCancel(at)
    }
  })
  const checkAll = async (): Promise<void> => {
    // The processor reports an outage, and the next call of the run asks again.
    if (watchers.size > 0) await read([...watchers].map(({ id }) => id)).catch(() => undefined)
  }
  const poll = (): void => {
    timer = clock.schedule(pollMs, () => {
      poll()
      void checkAll()
    })
    timer.unref?.()
  }
  return {
    check: (id) => read([id]),
    checkAll,
    watch(id, onCancel) {
      const watcher = { id, onCancel }
      if (watchers.add(watcher).size === 1) poll()
      return () => {
        if (watchers.delete(watcher) && watchers.size === 0) timer?.cancel()
      }
    },
  }
}
