import type { Logger } from '@litebus/core'
import type { OpenRequests } from './http-requests.ts'

interface Ending {
  readonly exitAfterMs: number | false
  readonly logger: Logger
  readonly requests: OpenRequests
  /** The unused part of the shutdown budget, in milliseconds. */
  readonly leftMs: number
}

const pollMs = 100

/**
 * Sets the exit code, lets open HTTP requests use the rest of the budget, and forces an exit if the process is still
 * alive `exitAfterMs` later. The timers are unreferenced, so an idle process exits immediately.
 */
export function endProcess(succeeded: boolean, { exitAfterMs, logger, requests, leftMs }: Ending): void {
  if (!succeeded) process.exitCode ??= 1
  if (exitAfterMs === false) return
  const deadline = performance.now() + leftMs
  const exit = (): void => {
    const resources = [...new Set(process.getActiveResourcesInfo())].join(' ')
    logger.warn(
      'open handles keep the process alive after its parts have stopped: exiting. If you passed a pool to the storage, end it after run()',
      {
        resources,
        openRequests: requests.count,
      },
    )
    process.exit()
  }
  const wait = (): void => {
    if (requests.count > 0 && performance.now() < deadline) setTimeout(wait, pollMs).unref()
    else setTimeout(exit, exitAfterMs).unref()
  }
  wait()
}
