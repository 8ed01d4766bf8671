import type { Clock, MessageStore } from '@litebus/core'
import type { BusStorage } from '../bus-options.ts'
import type { Processor } from '../engines.ts'

/** The stored messages of a service that are not done, including delayed ones. Dead letters do not count. */
export interface Backlog {
  /** Messages in the outbox. */
  readonly unpublished: number
  /** Messages in the inbox. */
  readonly unhandled: number
  /** Only after a `drain` that ended before its sources were idle: the messages on the broker, or 1 if it does not tell. */
  readonly unreceived?: number
}

/** Counts the backlog. */
export async function countBacklog<TTransaction>({
  inbox,
  outbox,
}: Pick<BusStorage<TTransaction>, 'inbox' | 'outbox'>): Promise<Backlog> {
  const pending = async (store: MessageStore<TTransaction>): Promise<number> => {
    const { awaiting, leased, retryScheduled } = await store.statusCounts()
    return awaiting + leased + retryScheduled
  }
  return { unpublished: await pending(outbox), unhandled: await pending(inbox) }
}

interface Draining {
  readonly clock: Clock
  /** Monotonic time at which to give up. */
  readonly deadline: number
  /** Number of messages that the bus has written so far. */
  readonly writes: () => number
}

/** Runs the processors until none has a due message and their handlers have sent no more. */
export async function drainAll(
  processors: readonly Processor[],
  { clock, deadline, writes }: Draining,
): Promise<void> {
  for (let before = -1; before !== writes() && clock.monotonic() < deadline;) {
    before = writes()
    for (const processor of processors) {
      const isActive = (): boolean => processor.state !== 'idle' && processor.state !== 'stopped'
      if (isActive()) await processor.drain(Math.max(0, deadline - clock.monotonic()))
      // A drain ends with a pause.
      if (isActive()) processor.resume()
    }
  }
}
