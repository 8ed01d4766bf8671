import type { Telemetry } from '../ports/telemetry.ts'

/** Runs work by `unrecorded` of telemetry, or as it is where there is none. */
export function unrecorded<T>(telemetry: Telemetry, work: () => T, ended?: AbortSignal): T {
  return telemetry.unrecorded === undefined ? work() : telemetry.unrecorded(work, ended)
}

/**
 * The same for work on connections that the application shares: one that is opened for it is silent only until the work has
 * ended.
 */
export async function unrecordedWhile<T>(telemetry: Telemetry, work: () => Promise<T>): Promise<T> {
  if (telemetry.unrecorded === undefined) return work()
  const ended = new AbortController()
  try {
    return await unrecorded(telemetry, work, ended.signal)
  } finally {
    // Without a reason, each statement would create an error with a stack trace.
    ended.abort('ended')
  }
}
