/*
 * Lets running workflows notice that their job was cancelled. Any process can store
 * a cancellation, and doing so ends the job's lease only with `onCancel: 'stop'`. Any other run has to poll the store.
 */
import type { Clock } from '@litebus/core'
import {
  type OpenedJob,
  type Timer,
  type WorkflowLifetime,
  type WorkflowTerms,
  inFreshContext,
} from '@litebus/core/adapter'
import { abortCodes, coalesce, isAbortedStep } from '@litebus/core/internal'

/**
 * The code of the dead letter of a child that was cancelled although neither it nor its parent has `onCancel`. It must not go on,
 * and only its author knows whether it needs a cleanup. A redrive cancels it as its workflow then says.
 */
export const unchosenCancellationCode = 'ON_CANCEL_MISSING'

/** What a cancellation does to a job. A cleanup that has begun is finished, whatever a later release says. */
export function cancellationRuleOf(
  job: Pick<OpenedJob, 'steps' | 'parentOnCancel'>,
  { onCancel }: WorkflowTerms,
): WorkflowTerms['onCancel'] {
  const isCleaningUp = job.steps.some(
    (step) => isAbortedStep(step) && step.failureCode === abortCodes.byCancellation,
  )
  return isCleaningUp ? 'throw' : (onCancel ?? job.parentOnCancel)
}

/** How often the cancellations of running workflows are read. */
const pollMs = 1000

/** Tells the runs of one bus of their cancellations. */
export interface Cancellations {
  /**
   * Calls `onCancel` with the time of the cancellation if the job with this row id is cancelled. Returns a
   * function that stops watching.
   */
  watch(id: string, onCancel: (at: number) => void): () => void
  /**
   * Reads now whether the job with this row id is cancelled. If it is, calls the job's `onCancel` callback
   * before resolving.
   */
  check(id: string): Promise<void>
  /** Like `check`, for all watched jobs. Used after this process has cancelled a job. Never rejects. */
  checkAll(): Promise<void>
}

/** Creates the {@link Cancellations} of a bus. Checks that happen at the same time share one statement. */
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
    // A failed read is ignored here, because the inbox worker already reports an outage of the store. No cancellation
    // is lost: a workflow checks for one again before it starts its next step or other call.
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
