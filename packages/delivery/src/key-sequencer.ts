import { wentBack, type SettlementTerminal } from './ledger.ts'

/** Callbacks for one delivery of a key. */
interface KeyedWork {
  /** Handles the delivery. The next one starts when this finishes or calls `goOn`. */
  readonly handle: (goOn: () => void) => Promise<SettlementTerminal>
  /** Requeues the delivery unhandled. */
  readonly giveBack: () => Promise<SettlementTerminal>
  /** Whether the broker redelivers the message after a requeue. */
  readonly comesAgain: boolean
}

/** Runs deliveries sequentially per key, and different keys concurrently. */
export interface KeySequencer {
  /**
   * Runs `handle` after all earlier deliveries of the key. If one of them will be redelivered, this one is requeued
   * unhandled, to preserve order.
   */
  run(key: string, work: KeyedWork): Promise<SettlementTerminal>
  /**
   * Called when a delivery of the key is being returned: returns those queued behind it too. Later arrivals form a new
   * queue, which starts when the old one has finished. Otherwise a fast redelivery would join the old queue and be
   * returned with it, endlessly.
   */
  cutKey(key: string): void
  /** Requeues all deliveries that wait behind another of their key. */
  cut(): void
  /** The subscription was lost: new deliveries wait for running handlers, but are not requeued with the old ones. */
  lost(): void
}

/** The unfinished deliveries of one key since the last `cutKey`. */
interface Lane {
  /** One callback per waiting delivery: true runs it, false requeues it. */
  readonly waiting: Set<(mayRun: boolean) => void>
  /** Completion promises of unfinished deliveries. */
  readonly open: Set<Promise<boolean>>
  /** Completion of the last delivery; resolves with true if the next may run. */
  tail: Promise<boolean> | undefined
}

/** Creates an empty sequencer. */
export function createKeySequencer(): KeySequencer {
  const lanes = new Map<string, Lane>()

  const laneOf = (key: string): Lane => {
    const lane = lanes.get(key) ?? { waiting: new Set(), open: new Set(), tail: undefined }
    lanes.set(key, lane)
    return lane
  }
  const forget = (key: string, lane: Lane): void => {
    if (lane.open.size === 0 && lanes.get(key) === lane) lanes.delete(key)
  }
  const turnAfter = (earlier: Promise<boolean>, { waiting }: Lane): Promise<boolean> =>
    new Promise((resolve) => {
      const decide = (mayRun: boolean): void => {
        waiting.delete(decide)
        resolve(mayRun)
      }
      waiting.add(decide)
      void earlier.then(decide)
    })
  const giveBackWaiting = ({ waiting }: Lane): void => {
    for (const decide of [...waiting]) decide(false)
  }
  const cutKey = (key: string): void => {
    const lane = lanes.get(key)
    if (lane === undefined) return
    const ended = Promise.all(lane.open).then(() => true)
    const next: Lane = { waiting: new Set(), open: new Set([ended]), tail: ended }
    lanes.set(key, next)
    void ended.then(() => {
      next.open.delete(ended)
      forget(key, next)
    })
    giveBackWaiting(lane)
  }
  return {
    async run(key, { handle, giveBack, comesAgain }) {
      const lane = laneOf(key)
      const earlier = lane.tail
      const { promise: end, resolve } = Promise.withResolvers<boolean>()
      lane.tail = end
      lane.open.add(end)
      let goesOn = false
      try {
        const mayRun = earlier === undefined || (await turnAfter(earlier, lane))
        const goOn = (): void => {
          goesOn = true
          resolve(true)
        }
        const terminal = await (mayRun ? handle(goOn) : giveBack())
        goesOn ||= mayRun && !(comesAgain && wentBack.has(terminal))
        return terminal
      } finally {
        // The delivery ended without a requeue that cut the key, for example after an unanswered ack: requeue the
        // deliveries behind it now.
        if (!goesOn && lane.waiting.size > 0) cutKey(key)
        lane.open.delete(end)
        forget(key, lane)
        resolve(goesOn)
      }
    },
    cutKey,
    cut() {
      for (const lane of lanes.values()) giveBackWaiting(lane)
    },
    lost() {
      for (const key of [...lanes.keys()]) cutKey(key)
    },
  }
}
