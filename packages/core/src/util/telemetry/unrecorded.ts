import type { Telemetry } from '../../ports/runtime/telemetry.ts'

/**
 * Runs `work` so that other instrumentations, such as that of a database driver, do not record its calls. If the
 * telemetry lacks the method `unrecorded`, this simply calls `work`.
 */
export function unrecorded<T>(telemetry: Telemetry, work: () => T, ended?: AbortSignal): T {
  return telemetry.unrecorded === undefined ? work() : telemetry.unrecorded(work, ended)
}

/**
 * Like `unrecorded`, but recording resumes when `work` ends. With plain `unrecorded`, a connection that `work` opens
 * inherits its async context, so later calls on that connection can stay hidden. Use this function with a pool that
 * is shared with the application, whose own calls on that connection must be recorded.
 */
export async function unrecordedWhile<T>(telemetry: Telemetry, work: () => Promise<T>): Promise<T> {
  if (telemetry.unrecorded === undefined) return work()
  const ended = new AbortController()
  try {
    return await unrecorded(telemetry, work, ended.signal)
  } finally {
    // Pass a reason, because `abort()` without one creates an error with a stack trace. That cost would be paid for
    // every SQL statement.
    ended.abort('ended')
  }
}
