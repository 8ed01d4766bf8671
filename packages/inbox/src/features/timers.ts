import type { HandlerContext } from '@litebus/core'
import type { Lease, TimerInbox } from '@litebus/core/adapter'
import { coalesce, timerCallsOf } from '@litebus/core/internal'
import type { DispatchOutcome } from '@litebus/processing'
import type { Admit, Outcome } from '../dispatch-steps.ts'

/**
 * Marks the timers among some messages as started. That commits before the handler's transaction opens, so a rollback does
 * not make a timer cancellable again.
 */
export function createStartTimers(store: TimerInbox, onError: (lease: Lease, error: unknown) => void): Admit {
  const startTogether = coalesce(async (calls: readonly (readonly string[])[]) => ({
    cancelled: await store.startTimers?.(calls.flat()),
    isShared: calls.length > 1,
  }))
  const start: Admit = async (envelopes, context, run) => {
    const ids = envelopes.flatMap(({ message }) => message.timerId ?? [])
    if (store.startTimers === undefined) return run(() => false)
    let cancelled: readonly (string | undefined)[] | undefined
    try {
      const result = await startTogether(ids)
      // A locked timer must not hold back the others.
      cancelled = result.cancelled ?? (result.isShared ? await store.startTimers(ids) : undefined)
    } catch (error) {
      onError(envelopes[0].lease, error)
      return { kind: 'unavailable', delayMs: 1000 }
    }
    if (cancelled === undefined || !context.begin()) return { kind: 'unavailable', delayMs: 250 }
    return run(({ message }) => cancelled.includes(message.timerId))
  }
  // Other messages start without a promise.
  return (envelopes, context, run) =>
    envelopes.some(({ message }) => message.timerId !== undefined)
      ? start(envelopes, context, run)
      : run(() => false)
}

/** The run after a `postpone` continues the work instead of repeating it, so its calls for timers count as new. */
export function forgetCallsIfPostponed(
  store: TimerInbox,
  context: HandlerContext,
  outcome: DispatchOutcome,
): Outcome {
  if (outcome.kind !== 'unavailable' || outcome.isPostponed !== true) return outcome
  const ids = timerCallsOf(context)
  if (ids.length === 0 || store.forgetTimerCalls === undefined) return outcome
  // An outage must not use an attempt. The next run then counts as a retry, as it does after a crash.
  return store
    .forgetTimerCalls(ids)
    .catch(() => undefined)
    .then(() => outcome)
}
