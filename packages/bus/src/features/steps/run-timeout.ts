/* Applies the timeout of a workflow to the time that its function spends outside steps. Each step has a timeout of its own. */
import type { Clock } from '@litebus/core'
import type { StepHost } from '@litebus/core/internal'
import type { RunParts } from './run-parts.ts'

/**
 * Returns the `onBusy` of a run. If the timeout expires, a warning names the likely cause, which the failure does not show: a suspended
 * run never leaves a limiter that is shared around its steps, so later runs wait for that slot until their timeout.
 */
export function timeOutsideSteps(
  attempts: NonNullable<StepHost['attempts']>,
  {
    clock,
    signal,
    warn,
  }: { readonly clock: Clock; readonly signal: AbortSignal } & Pick<RunParts<unknown>, 'warn'>,
): (isBusy: boolean) => void {
  let expiresAt = Infinity
  // The signal also aborts if the lease is lost, and has no reason that tells the two apart.
  signal.addEventListener('abort', () => {
    if (clock.monotonic() >= expiresAt)
      warn(
        'a workflow has waited outside its steps until its timeout. A concurrency limiter that is shared around steps can cause this, because a suspended workflow never frees its slot: create the limiter inside the function, or use it only inside a step',
        { timeoutMs: attempts.timeoutMs },
      )
  })
  return (isBusy) => {
    expiresAt = isBusy ? Infinity : clock.monotonic() + attempts.timeoutMs
    attempts.setTimed(!isBusy)
  }
}
