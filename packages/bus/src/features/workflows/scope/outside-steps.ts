/*
 * Warns of a run that hangs outside its steps. A suspended run never leaves a limiter that is shared around its steps, so later runs
 * wait for that slot until their timeout, and their failure does not show why. The default timeout is 15 minutes, so the warning
 * comes earlier.
 */
import type { Clock } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'

const patienceMs = 30_000

/** Measures how long a run has had no running call. */
export interface OutsideWatch {
  readonly onBusy: (isBusy: boolean) => void
  /** Call it when the run has ended. */
  readonly stop: () => void
}

/** Warns after 30 seconds, or after half of the workflow's timeout if that is sooner. */
export function watchOutsideSteps(
  clock: Clock,
  timeoutMs: number,
  warn: (text: string) => void,
): OutsideWatch {
  let timer: Timer | undefined
  let isStopped = false
  const onBusy = (isBusy: boolean): void => {
    timer?.cancel()
    if (isBusy || isStopped) return
    timer = clock.schedule(Math.min(patienceMs, timeoutMs / 2), () => {
      warn(
        'a workflow keeps waiting outside its steps, and will fail if that lasts until its timeout. A concurrency limiter that is shared around steps can cause this, because a suspended workflow never frees its slot: create the limiter inside the function, or use it only inside a step',
      )
    })
    timer.unref?.()
  }
  return {
    onBusy,
    stop() {
      isStopped = true
      timer?.cancel()
    },
  }
}
