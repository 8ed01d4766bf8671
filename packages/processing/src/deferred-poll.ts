import type { Clock } from '@litebus/core'
import type { LeaseBatch, Timer } from '@litebus/core/adapter'
import type { WakeUp } from './processor-loop.ts'

/** A handler may have sent a delayed message, of which no store signals anything. */
const delayMs = 100

/** Puts off the poll after a success while the store watches for new messages. Under steady load, another poll replaces it. */
export interface DeferredPoll {
  /** Records the result of a poll. */
  leased(batch: LeaseBatch): void
  /** Asks for a poll. */
  request(): void
  /** Call when a poll starts, and on a stop. */
  cancel(): void
}

/** Starts without a pending poll. */
export function createDeferredPoll(clock: Clock, wakeUp: WakeUp): DeferredPoll {
  const poll = (): void => {
    wakeUp.wake()
  }
  let isWatched = false
  let timer: Timer | undefined
  return {
    leased(batch) {
      isWatched = batch.isWatched === true
      // A success during this poll may have freed a key that it saw as busy.
      if (!isWatched && timer !== undefined) poll()
    },
    request() {
      if (isWatched) timer ??= clock.schedule(delayMs, poll)
      else poll()
    },
    cancel() {
      timer?.cancel()
      timer = undefined
    },
  }
}
