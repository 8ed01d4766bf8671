import { readFileSync } from 'node:fs'

/** The unit of CPU time in `/proc`. */
export const ticksPerSecond = 100

/** The fields of `/proc/PID/stat`; none if the process has ended. */
export function statOf(pid: number): string[] {
  try {
    return readFileSync(`/proc/${String(pid)}/stat`, 'utf8').split(' ')
  } catch {
    return []
  }
}
