/*
 * Makes sure that the broker ends up with the latest offsets of a member.
 *
 * The client only queues a commit, and reports the broker's answer later, with a batch of records. Since that batch may
 * wait for a commit, a commit cannot wait for its answer, and several are in flight at once. librdkafka retries each of
 * them by itself, so an earlier commit can succeed after a later one, and overwrite it.
 *
 * The answers do not show that: they lack the metadata, and do not say which commit they belong to. So the offsets count
 * as uncertain from the moment at which two commits overlap or one fails. They are certain again when the latest offsets of
 * all partitions have been sent while no other commit was in flight.
 */
import type { Clock } from '@litebus/core'
import { sleep, withTimeoutOr } from '@litebus/core/adapter'
import type { OffsetToCommit } from '../driver.ts'

/** The commits of one member. */
export interface LatestCommits {
  /** Resolves when the client has queued the commit. */
  readonly commit: (offsets: readonly OffsetToCommit[]) => Promise<void>
  /** Takes the client's report of one commit, with the reason if it has failed. */
  answered(failure: string | undefined): void
  /** Call it before the assignment ends. Commits once more if the offsets are uncertain, and never rejects. */
  finish(): Promise<void> | undefined
  /** Forgets the offsets of an assignment that has ended. */
  clear(): void
}

interface CommitParts {
  /** Queues a commit in the client. */
  readonly send: (offsets: readonly OffsetToCommit[]) => Promise<void>
  /** Returns a signal that aborts when the present assignment ends. */
  readonly assignment: () => AbortSignal
  /** Called before a failed commit is repeated. */
  readonly onRetry: (reason: string) => void
  readonly clock: Clock
}

/** Pause before uncertain offsets are committed again. */
const recommitMs = 2000

/** How long the end of an assignment waits for answers. The client reports none while all its batches wait. */
const answerMs = 1000

/** Creates the commits of a member that has none yet. */
export function createLatestCommits({ send, assignment, onRetry, clock }: CommitParts): LatestCommits {
  const latest = new Map<number, OffsetToCommit>()
  let inFlight = 0
  let isUncertain = false
  let onAllAnswered: (() => void) | undefined
  let recommitting: Promise<void> | undefined

  const countAnswer = (): void => {
    // The client also commits by itself, when it resets an offset.
    inFlight = Math.max(0, inFlight - 1)
    if (inFlight === 0) onAllAnswered?.()
  }
  const commit: LatestCommits['commit'] = async (offsets) => {
    for (const point of offsets) latest.set(point.partition, point)
    const points = isUncertain ? [...latest.values()] : offsets
    isUncertain = inFlight > 0
    inFlight += 1
    try {
      await send(points)
    } catch (error) {
      isUncertain = true
      countAnswer()
      throw error
    }
  }
  const needsCommit = (): boolean => isUncertain && latest.size > 0
  const recommit = async (failure: string | undefined): Promise<void> => {
    const signal = assignment()
    await sleep(clock, recommitMs, signal)
    recommitting = undefined
    if (signal.aborted || !needsCommit()) return
    if (failure !== undefined) onRetry(failure)
    await commit([]).catch(() => undefined)
  }
  const finish = async (): Promise<void> => {
    const answers = new Promise<void>((resolve) => (onAllAnswered = resolve))
    if (inFlight > 0) await withTimeoutOr(answers, { clock, limitMs: answerMs }, undefined)
    if (needsCommit()) await commit([]).catch(() => undefined)
  }
  return {
    commit,
    answered(failure) {
      countAnswer()
      if (failure !== undefined) isUncertain = true
      if (failure !== undefined || (isUncertain && inFlight === 0)) recommitting ??= recommit(failure)
    },
    finish: () => (needsCommit() ? finish() : undefined),
    clear() {
      latest.clear()
    },
  }
}
