import type { HandlerOutcome, HandlerRun } from './run-handler.ts'

/**
 * Tracks handler runs that outlive their delivery. A handler that blocks its process, or outlives its connection or
 * lock, would otherwise run concurrently with the redelivery of its message.
 */
export interface UnderWay {
  /**
   * Runs a handler, after any run for a lost delivery of the same message has ended. If that run succeeded with the
   * same body, returns `duplicate` instead.
   */
  run(
    name: string,
    of: Pick<HandlerRun, 'message' | 'revoked' | 'delivery'>,
    work: () => Promise<HandlerOutcome>,
  ): Promise<HandlerOutcome>
}

interface RunningHandler extends Pick<HandlerRun, 'revoked' | 'delivery'> {
  readonly body: Uint8Array
  readonly outcome: Promise<HandlerOutcome>
}

/** Creates an empty tracker. */
export function createUnderWay(): UnderWay {
  const runs = new Map<string, RunningHandler>()
  return {
    async run(name, { message: { body }, revoked, delivery }, work) {
      const earlier = runs.get(name)
      // Wait only if the earlier delivery was lost: live deliveries that share an id are independent.
      if (earlier !== undefined && (earlier.revoked.aborted || earlier.delivery.isLost?.() === true)) {
        const outcome = await earlier.outcome
        // Compare bodies too: publishers may reuse an id, and a recreated log reuses its offsets.
        const isDone = outcome.kind === 'succeeded' && Buffer.compare(earlier.body, body) === 0
        if (isDone) return { kind: 'duplicate' }
      }
      const run: RunningHandler = { body, revoked, delivery, outcome: work() }
      runs.set(name, run)
      try {
        return await run.outcome
      } finally {
        if (runs.get(name) === run) runs.delete(name)
      }
    },
  }
}
