/*
 * Decides whether a message has used up its deliveries, where the broker's count cannot tell.
 *
 * An ordered RabbitMQ queue sends many messages ahead, and counts each closed channel against all of them. A high count may
 * thus mean that this message crashes the process, or only that it waited behind one that does, or for a deployment.
 *
 * So a message at its limit gets one more run, and a mark at the broker records that the run has begun. The mark is cleared
 * unless the process crashes, or the run holds the message until it has to be requeued. A message whose mark is found
 * becomes a dead letter.
 */
import { createHash } from 'node:crypto'
import type { Delivery } from '@litebus/core/adapter'
import type { SettlementTerminal } from '@litebus/delivery'
import type { ResolvedConsumerOptions } from './consumer-options.ts'

/** The last runs of the messages of one source. */
export interface LastRuns {
  /** Whether a delivery is at its limit, and has to be handled with {@link LastRuns.run}. */
  includes(delivery: Delivery): boolean
  /** Handles a delivery, or dead-letters it if it has had its last run. */
  run(delivery: Delivery, steps: LastRunSteps): Promise<SettlementTerminal>
}

/** The ways in which a last run can end. */
interface LastRunSteps {
  /** The ordering key of the message. */
  readonly orderingKey: string | undefined
  /** Aborts when the run is cut short through no fault of the message. */
  readonly interrupted: AbortSignal
  /** Runs the handler and settles. A wait for a deployment, which it reports, is no run. */
  readonly handle: (onAwaited?: () => void) => Promise<SettlementTerminal>
  /** Dead-letters the delivery. */
  readonly park: () => Promise<SettlementTerminal>
  /** Requeues the delivery. */
  readonly requeue: () => Promise<SettlementTerminal>
}

/** Creates the {@link LastRuns} of a consumer; undefined if the count of its source needs no marks. */
export function createLastRuns({
  transport,
  source,
  maxDeliveries,
}: ResolvedConsumerOptions): LastRuns | undefined {
  const marks = transport.runMarksOf?.(source)
  if (marks === undefined) return undefined
  return {
    includes({ deliveryCount = 1 }) {
      // The mark has to be found in the broker's last delivery, or the broker dead-letters all prefetched messages.
      const { deliveryLimit = Number.POSITIVE_INFINITY } = transport.capabilitiesOf(source)
      return deliveryCount > Math.max(1, Math.min(maxDeliveries, deliveryLimit - 1))
    },
    async run({ message, deliveryCount = 1 }, { orderingKey, interrupted, handle, park, requeue }) {
      const name = createHash('sha256')
        .update(JSON.stringify([message.messageId, orderingKey]))
        .update(message.body)
        .digest('hex')
      const isOverLimit = deliveryCount > maxDeliveries
      const mark = await marks.set(name).catch(() => undefined)
      if (mark === 'refused') return isOverLimit ? park() : handle()
      const run = { hasBegun: mark !== undefined }
      const onAwaited = (): void => {
        run.hasBegun = false
      }
      const terminal = await (mark === undefined ? requeue() : mark === 'found' ? park() : handle(onAwaited))
      const staysMarked = run.hasBegun && isOverLimit && terminal === 'returned' && !interrupted.aborted
      // A mark that cannot be cleared expires at the broker.
      if (!staysMarked) await marks.clear(name).catch(() => undefined)
      return terminal
    },
  }
}
