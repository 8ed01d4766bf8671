import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'

/**
 * How long an unexpected answer is read again. AWS documents that a new queue may be unusable for a second, and that its
 * attributes may take a minute. SNS lists new subscriptions late too.
 */
export const rereadMs = {
  /** For an object that this process has just created. */
  ownObject: 30_000,
  /** For an object that another process may be waiting for. */
  recentObject: 10_000,
  /** Before an object is reported as missing or changed. */
  anyObject: 500,
} as const

const recentAgeMs = 120_000

/** Reads until `limitOf` the answer is over, which is 0 for an expected one. Returns the last answer. */
export async function readConsistently<T>(
  clock: Clock,
  read: () => Promise<T>,
  limitOf: (answer: T) => number,
): Promise<T> {
  for (let waitedMs = 0; ;) {
    const answer = await read()
    if (waitedMs >= limitOf(answer)) return answer
    // The quota of SNS lookups is that of the whole account.
    const pauseMs = waitedMs < 2000 ? 250 : 1000
    await sleep(clock, pauseMs)
    waitedMs += pauseMs
  }
}

/** The {@link rereadMs} for an existing queue, by its `CreatedTimestamp`. A queue without attributes is still appearing. */
export function rereadMsOf(
  attributes: Readonly<Partial<Record<string, string>>> | undefined,
  clock: Clock,
): number {
  const isRecent =
    attributes === undefined || clock.now() - Number(attributes['CreatedTimestamp']) * 1000 < recentAgeMs
  return isRecent ? rereadMs.recentObject : rereadMs.anyObject
}
