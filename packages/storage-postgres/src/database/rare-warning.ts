import type { Clock, LogFields, Logger } from '@litebus/core'

/** Logs a rate-limited warning about application code that may run for every message. */
export type RareWarning = (text: string, fields?: LogFields) => void

const pauseMs = 60_000

/** Logs each text at most once a minute, with its count since the last time. */
export function createRareWarning({
  logger,
  clock,
}: {
  readonly logger: Logger
  readonly clock: Clock
}): RareWarning {
  const told = new Map<string, { atMs: number; withheld: number }>()
  return (text, fields) => {
    const nowMs = clock.monotonic()
    const last = told.get(text)
    if (last !== undefined && nowMs - last.atMs < pauseMs) {
      last.withheld += 1
      return
    }
    logger.warn(text, { ...fields, count: (last?.withheld ?? 0) + 1 })
    told.set(text, { atMs: nowMs, withheld: 0 })
  }
}
