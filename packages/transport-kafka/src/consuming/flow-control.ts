import type { Clock } from '@litebus/core'

/** Bounds the number of prefetched records. */
export interface FlowControl {
  /**
   * Resolves when the client may continue fetching. Waits briefly for buffer space; if none frees up, pauses the
   * partition so that it blocks neither other partitions nor heartbeats.
   */
  hold(partition: number, waiting: () => number): Promise<void>
  /** Call after records have left the buffers: ends waits and resumes paused partitions that have space again. */
  drained(): void
  /** Forgets all partitions when their assignment ends. */
  reset(): void
}

/** Dependencies and settings of flow control. */
export interface FlowControlOptions {
  /** A partition is fetched again only while it has fewer buffered records than this. */
  readonly most: number
  /** How long a fetch may wait for room. */
  readonly waitMs: number
  /** Stops fetches of a partition. */
  readonly pause: (partition: number) => void
  /** Starts them again. */
  readonly resume: (partition: number) => void
  /** Clock for timers and timestamps. */
  readonly clock: Clock
}

/** Creates flow control with no partition paused. */
export function createFlowControl({ most, waitMs, pause, resume, clock }: FlowControlOptions): FlowControl {
  const paused = new Map<number, () => number>()
  const waits = new Set<{ readonly waiting: () => number; readonly end: () => void }>()

  const hasRoom = (waiting: () => number): boolean => waiting() < most

  /** True when there was room before the time was up. */
  const untilRoom = (waiting: () => number): Promise<boolean> => {
    if (hasRoom(waiting)) return Promise.resolve(true)
    return new Promise((resolve) => {
      const end = (): void => {
        waits.delete(wait)
        timer.cancel()
        resolve(hasRoom(waiting))
      }
      const wait = { waiting, end }
      const timer = clock.schedule(waitMs, end)
      waits.add(wait)
    })
  }

  return {
    async hold(partition, waiting) {
      if (await untilRoom(waiting)) return
      paused.set(partition, waiting)
      pause(partition)
    },
    drained() {
      for (const { waiting, end } of [...waits]) if (hasRoom(waiting)) end()
      for (const [partition, waiting] of [...paused]) {
        if (waiting() * 2 > most) continue
        paused.delete(partition)
        resume(partition)
      }
    },
    reset() {
      paused.clear()
      for (const { end } of [...waits]) end()
    },
  }
}
