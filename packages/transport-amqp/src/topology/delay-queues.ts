import type { OutboundMessage } from '@litebus/core/adapter'
import { delayQueueName, type AmqpQueue, type AmqpTopology } from './topology.ts'

/**
 * One queue per delay: messages expire only at the head of a queue, so different delays in one queue would block each
 * other. Expired messages move to the target by at-least-once dead-lettering, which keeps a message until the target
 * has it and requires the `reject-publish` overflow mode.
 */
function delayQueues({ name, delays = [] }: AmqpQueue): readonly AmqpQueue[] {
  return delays.map((delayMs) => ({
    name: delayQueueName(name, delayMs),
    kind: 'quorum',
    messageTtlMs: delayMs,
    overflow: 'reject-publish',
    deadLetter: { exchange: '', routingKey: name, strategy: 'at-least-once' },
  }))
}

/** Every queue of a topology, including delay queues. */
export function allQueues({ queues = [] }: AmqpTopology): readonly AmqpQueue[] {
  return queues.flatMap((queue) => [queue, ...delayQueues(queue)])
}

/** The destination, or the delay queue for a delayed message; undefined if no declared delay fits. */
export function waitingPlace(
  { queues = [] }: AmqpTopology,
  { destination, routingKey, delayMs = 0 }: Pick<OutboundMessage, 'destination' | 'routingKey' | 'delayMs'>,
): string | undefined {
  if (delayMs <= 0) return destination
  if (routingKey !== undefined) return undefined
  const delay = delayFor(
    queues.find(({ name }) => name === destination),
    delayMs,
  )
  return delay === undefined ? undefined : delayQueueName(destination, delay)
}

/** The shortest declared delay that is not shorter than `delayMs`, so that nothing comes early. */
export function delayFor(queue: AmqpQueue | undefined, delayMs: number): number | undefined {
  const long = (queue?.delays ?? []).filter((delay) => delay >= delayMs)
  return long.length === 0 ? undefined : Math.min(...long)
}
