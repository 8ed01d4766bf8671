import type { Telemetry } from '../../ports/telemetry.ts'

/** Runs work through `telemetry.unrecorded`, or directly if the telemetry lacks it. */
export function unrecorded<T>(telemetry: Telemetry, work: () => T, ended?: AbortSignal): T {
  return telemetry.unrecorded === undefined ? work() : telemetry.unrecorded(work, ended)
}

/**
 * Like `unrecorded`, for connections shared with the application: a connection opened for the work is unrecorded only
 * until the work ends.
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
