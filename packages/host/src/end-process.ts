import type { Logger } from '@litebus/core'

/**
 * Sets the exit code, and forces an exit if the process is still alive after `exitAfterMs`. The timer is unreferenced,
 * so an idle process exits immediately.
 */
export function endProcess(
  succeeded: boolean,
  { exitAfterMs, logger }: { readonly exitAfterMs: number | false; readonly logger: Logger },
): void {
  if (!succeeded) process.exitCode ??= 1
  if (exitAfterMs === false) return
  setTimeout(() => {
    const resources = [...new Set(process.getActiveResourcesInfo())].join(' ')
    logger.warn('open handles keep the process alive after its parts have stopped: exiting', { resources })
    process.exit()
  }, exitAfterMs).unref()
}
