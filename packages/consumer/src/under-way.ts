import type { HandlerOutcome, HandlerRun } from './run-handler.ts'

/**
 * Runs whose delivery was lost while they went on: a handler that blocks its process, or outlives its connection or its
 * lock, would be run beside itself when the broker delivers the message again.
 */
export interface UnderWay {
  /** Runs a handler, after an earlier run of the same message here has ended; a success of that one is the answer. */
  run(
    name: string,
    of: Pick<HandlerRun, 'message' | 'revoked' | 'delivery'>,
    work: () => Promise<HandlerOutcome>,
  ): Promise<HandlerOutcome>
}

interface Run extends Pick<HandlerRun, 'revoked' | 'delivery'> {
  readonly body: Uint8Array
  readonly outcome: Promise<HandlerOutcome>
}

/** Starts with nothing under way. */
export function createUnderWay(): UnderWay {
  const runs = new Map<string, Run>()
  return {
    async run(name, { message: { body }, revoked, delivery }, work) {
      const earlier = runs.get(name)
      // Messages that share an id are none of each other's business while both deliveries stand.
      if (earlier !== undefined && (earlier.revoked.aborted || earlier.delivery.isLost?.() === true)) {
        const outcome = await earlier.outcome
        // Publishers may give several messages one id, and a log that is made again repeats its places.
        const isDone = outcome.kind === 'succeeded' && Buffer.compare(earlier.body, body) === 0
        if (isDone) return { kind: 'duplicate' }
      }
      const run: Run = { body, revoked, delivery, outcome: work() }
      runs.set(name, run)
      try {
        return await run.outcome
      } finally {
        if (runs.get(name) === run) runs.delete(name)
      }
    },
  }
}
