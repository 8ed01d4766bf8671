import { until } from '../eventually.ts'
import { skippingClock } from '../../time/skipping-clock.ts'
import type { SqsProxy } from './sqs-proxy.ts'

const visibilityTimeoutMs = 60_000

/** A visibility timeout that passes when the test says so, for a transport and for the messages behind its proxy. */
export function sqsTime() {
  const clock = skippingClock()
  return {
    /** For the transport. A long poll outlasts the skipped time. */
    options: { clock, visibilityTimeoutMs, requestTimeoutMs: 3_600_000 },
    /** Lets the timeout of every received message expire. */
    async expire(proxy: SqsProxy): Promise<void> {
      // The transport goes first, or it would apply the skipped time to a redelivery too.
      await clock.skip(visibilityTimeoutMs)
      await proxy.skip(visibilityTimeoutMs)
    },
    /** Lets so many timeouts pass, by halves. Fails unless every received message is extended after each half. */
    async passWithExtensions(proxy: SqsProxy, timeouts: number): Promise<void> {
      const halfMs = visibilityTimeoutMs / 2
      for (let half = 0; half < 2 * timeouts; half++) {
        // The proxy goes first, so that the transport knows every message that has aged there.
        await proxy.skip(halfMs)
        await clock.skip(halfMs)
        await until(() => proxy.leastHiddenMs() > halfMs, { expectation: 'all messages to be extended' })
      }
    },
  }
}
