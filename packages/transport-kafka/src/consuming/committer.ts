import type { Clock } from '@litebus/core'
import type { SendResult } from '@litebus/core/adapter'
import type { KafkaMembership, OffsetToCommit } from '../driver.ts'
import { writeCommitMetadata } from './commit-metadata.ts'
import type { CommitPoint, PartitionProgress } from './partition-progress.ts'

/** Commits the finished offsets of one assignment, batching many records into one request. */
export interface Committer {
  /** Schedules a commit of the current state; resolves when the broker confirms it. */
  request(): Promise<SendResult>
  /** Schedules a commit of changed state without waiting for the result. */
  touch(): void
  /** Commits pending offsets now. Resolves when the commit has succeeded or failed, or the assignment has ended. */
  flush(): Promise<void>
  /** Ends the assignment: nothing more is committed, and pending requests resolve with `unknown`. */
  end(): void
}

/** Dependencies and settings of a committer. */
export interface CommitterOptions {
  /** The membership; commits apply to its current assignment. */
  readonly membership: Pick<KafkaMembership, 'commit'>
  /** Progress by partition. */
  readonly partitions: ReadonlyMap<number, PartitionProgress>
  /** Minimum interval between commits. */
  readonly intervalMs: number
  /** Number of pending requests that triggers a commit before the interval elapses. */
  readonly count: number
  /** Called when a commit fails. */
  readonly onFailure: (error: unknown) => void
  /** Pause after a commit that failed, by the number of failures in a row. */
  readonly pauseMs: (failures: number) => number
  /** Clock for timers and timestamps. */
  readonly clock: Clock
}

interface Snapshot {
  readonly progress: PartitionProgress
  readonly point: CommitPoint
  readonly offset: OffsetToCommit
}

/** Requests that wait for the same commit. */
interface Waiting {
  readonly answer: Promise<SendResult>
  readonly resolve: (result: SendResult | Promise<SendResult>) => void
  count: number
}

/** Creates an idle committer. */
export function createCommitter(options: CommitterOptions): Committer {
  const { membership, partitions, clock } = options
  let waiting: Waiting | undefined
  let running: Promise<void> | undefined
  let over = false
  /** `isShort` skips the next pause; `goOn` ends the current one. */
  const pause: { isShort: boolean; goOn?: (() => void) | undefined } = { isShort: false }

  const snapshot = (): readonly Snapshot[] =>
    [...partitions]
      .filter(([, progress]) => progress.dirty)
      .map(([partition, progress]) => {
        const point = progress.commitPoint()
        const metadata = writeCommitMetadata(point)
        return { progress, point, offset: { partition, offset: point.offset, metadata } }
      })

  const isOver = (): boolean => over

  /** Merges the requests of a failed commit with those that have arrived since. */
  const waitOn = (those: Waiting): void => {
    if (waiting === undefined) {
      waiting = those
      return
    }
    waiting.count += those.count
    those.resolve(waiting.answer)
  }

  const commitOnce = async (): Promise<boolean> => {
    const taken = waiting
    waiting = undefined
    const snapshots = snapshot()
    try {
      if (snapshots.length > 0) await membership.commit(snapshots.map(({ offset }) => offset))
    } catch (error) {
      if (isOver()) {
        taken?.resolve('unknown')
        return false
      }
      // The assignment is still valid, so the finished offsets are retried until the broker accepts them.
      options.onFailure(error)
      if (taken !== undefined) waitOn(taken)
      return false
    }
    for (const { progress, point } of snapshots) progress.confirmed(point)
    taken?.resolve('settled')
    return true
  }

  const isDirty = (): boolean => [...partitions.values()].some(({ dirty }) => dirty)

  const rest = (waitMs: number): Promise<void> =>
    new Promise((resolve) => {
      if (pause.isShort) {
        resolve()
        return
      }
      const goOn = (): void => {
        timer.cancel()
        pause.goOn = undefined
        resolve()
      }
      const timer = clock.schedule(waitMs, goOn)
      pause.goOn = goOn
    })
  const hurry = (): void => {
    pause.isShort = true
    pause.goOn?.()
  }

  const run = async (): Promise<void> => {
    // Whatever is settled in the same turn of the event loop goes with the first request.
    await Promise.resolve()
    for (let failures = 0; !isOver() && (waiting !== undefined || isDirty());) {
      pause.isShort = false
      failures = (await commitOnce()) ? 0 : failures + 1
      const isFull = failures === 0 && waiting !== undefined && waiting.count >= options.count
      if (!isFull) await rest(failures === 0 ? options.intervalMs : options.pauseMs(failures))
    }
    running = undefined
  }

  const start = (): void => {
    if (!over) running ??= run()
  }

  return {
    request() {
      if (over) return Promise.resolve('unknown')
      waiting ??= newWaiting()
      waiting.count += 1
      if (waiting.count >= options.count && !pause.isShort) hurry()
      start()
      return waiting.answer
    },
    touch: start,
    async flush() {
      hurry()
      while (!isOver() && isDirty()) if (!(await commitOnce())) return
    },
    end() {
      over = true
      hurry()
      waiting?.resolve('unknown')
      waiting = undefined
    },
  }
}

/** The requests share one promise, so settling a record allocates none. */
function newWaiting(): Waiting {
  const { promise: answer, resolve } = Promise.withResolvers<SendResult>()
  return { answer, resolve, count: 0 }
}
