import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { moveBatch, type BatchParts, type MovedLetter } from './batch.ts'
import type { DeadLetter } from './dead-letter.ts'
import { maxBatch } from './guard.ts'

/** How a redrive goes on. */
export interface RedrivePace {
  /** Sizes of the first stages of each group; then come the others. @defaultValue [1, 10] */
  readonly stages?: readonly number[]
  /** Most messages a second. @defaultValue 100 */
  readonly ratePerSecond?: number
  /** How many of a group may fail again before the others of it stay where they are. @defaultValue 0 */
  readonly maxFailures?: number
  /** How long a stage waits for what becomes of its messages, in milliseconds. @defaultValue 30 000 */
  readonly watchMs?: number
}

/** What became of a group. */
export interface GroupReport {
  /** Its id. */
  readonly groupId: string
  /** Letters that were to move. */
  readonly chosen: number
  /** Those that did. */
  readonly moved: number
  /** Those of them that their receiver had handled before. */
  readonly absorbed: number
  /** Those of them that were handled with success, as far as a database tells. */
  readonly completed: number
  /** Those of them that failed again. */
  readonly failedAgain: number
  /** Letters that could not be moved, by code. */
  readonly kept: Readonly<Record<string, number>>
  /** Why the others stayed where they are; absent where all were tried. */
  readonly stoppedBecause?: string
}

/** What the stages of one group work with. */
export interface StageParts extends BatchParts {
  readonly groupId: string
  /** Letters of it that were planned and are not there any more. */
  readonly missing: number
  /** Letters of the groups that follow in this place. */
  readonly later: readonly DeadLetter[]
  readonly pace: Required<RedrivePace>
  /** Shared by all groups: the limit is that of the whole redrive. */
  readonly limiter: RateLimiter
  /** Throws when a batch may not be changed. */
  readonly guard: (letters: readonly DeadLetter[]) => void
  /** Hears of each batch. */
  readonly onProgress: (report: GroupReport) => void
}

/** Keeps the average of messages a second, without a burst after a pause. */
export interface RateLimiter {
  /** Resolves when so many may go. */
  take(count: number): Promise<void>
}

/** Builds the limit. */
export function createRateLimiter(ratePerSecond: number, clock: Clock): RateLimiter {
  let nextMs = Number.NEGATIVE_INFINITY
  return {
    async take(count) {
      const waitMs = nextMs - clock.monotonic()
      if (waitMs > 0) await sleep(clock, waitMs)
      nextMs = Math.max(nextMs, clock.monotonic()) + (count / ratePerSecond) * 1000
    },
  }
}

const pollMs = 500

/** Redrives the letters of one group in stages, and stops it when more fail again than may. */
export async function redriveGroup(letters: readonly DeadLetter[], parts: StageParts): Promise<GroupReport> {
  const { pace, open, clock, redriveId, target, limiter, guard, onProgress } = parts
  const move = { redriveId, ...(target === undefined ? {} : { target }) }
  const since = new Date(clock.now())
  const moved: MovedLetter[] = []
  const kept: Record<string, number> = parts.missing === 0 ? {} : { GONE_MEANWHILE: parts.missing }
  const watched = { completed: 0, failedAgain: 0 }
  /** Only of these is asked again. */
  let pending: readonly DeadLetter[] = []
  /** How many of them are known to wait. */
  let waiting = 0
  const report = (stoppedBecause?: string): GroupReport => ({
    groupId: parts.groupId,
    chosen: letters.length + parts.missing,
    moved: moved.length,
    absorbed: moved.filter(({ result }) => result.kind === 'absorbed').length,
    completed: watched.completed,
    failedAgain: watched.failedAgain,
    kept: { ...kept },
    ...(stoppedBecause === undefined ? {} : { stoppedBecause }),
  })
  const watch = async (): Promise<void> => {
    const left: DeadLetter[] = []
    waiting = 0
    for (let start = 0; start < pending.length; start += lookAt) {
      const asked = pending.slice(start, start + lookAt)
      const states = await open.aftermath(asked, since, move)
      asked.forEach((letter, slot) => {
        const state = states[slot] ?? 'untold'
        if (state === 'pending') waiting += 1
        if (state === 'pending' || state === 'untold') left.push(letter)
        else watched[state] += 1
      })
    }
    pending = left
  }
  const failed = (): string | undefined =>
    watched.failedAgain > pace.maxFailures
      ? `${String(watched.failedAgain)} of ${String(moved.length)} failed again: mend the cause, and redrive the others then`
      : undefined

  if (letters.length === 0) return report('somebody else has taken them, or holds them now')
  const chunkSize = Math.max(1, Math.min(maxBatch, Math.floor(pace.ratePerSecond)))
  let next = 0
  for (const size of [...pace.stages, letters.length]) {
    const end = Math.min(letters.length, next + size)
    while (next < end) {
      // Before the limit and the guard, since it may take long.
      const loaded = (await open.load?.([...letters.slice(next), ...parts.later])) ?? chunkSize
      const batch = letters.slice(next, Math.min(end, next + Math.min(chunkSize, loaded)))
      await limiter.take(batch.length)
      guard(batch)
      const fresh: DeadLetter[] = []
      for (const one of await moveBatch(batch, parts)) {
        if (one.result.kind === 'kept')
          kept[one.result.failure.code] = (kept[one.result.failure.code] ?? 0) + 1
        else {
          moved.push(one)
          fresh.push(one.letter)
        }
      }
      pending = [...pending, ...fresh]
      next += batch.length
      await watch()
      onProgress(report())
      const reason = failed()
      if (reason !== undefined) return report(reason)
      if (Object.keys(kept).some((code) => code.startsWith('SETTLEMENT_'))) {
        return report(
          'letters could not be taken off their place after they were published: go on with this redrive',
        )
      }
      if ('HOLD_LIMIT' in kept)
        return report('letters were held as long as the broker allows: go on with this redrive')
      if ('LETTER_UNREAD' in kept)
        return report(
          'the broker did not deliver letters again that may still lie there: go on with this redrive',
        )
      if (moved.length === 0) return report('none of the first could be moved')
    }
    const deadlineMs = clock.monotonic() + pace.watchMs
    while (pending.length > 0 && failed() === undefined && clock.monotonic() < deadlineMs) {
      await sleep(clock, pollMs)
      await watch()
    }
    const reason = failed()
    if (reason !== undefined) return report(reason)
    if (next >= letters.length) break
    if (pending.length > waiting && !open.seesReturns) {
      return report(
        'more letters lie here than can be looked at, so that nobody sees what comes back: raise the limit to their number, or, once the first was handled, go on with `stages: []`',
      )
    }
    if (waiting > 0) {
      return report(
        `${String(waiting)} of ${String(moved.length)} were not handled within ${String(pace.watchMs)} ms: see whether their service runs`,
      )
    }
  }
  return report()
}

/** Messages that are asked for at a time. */
const lookAt = 1000
