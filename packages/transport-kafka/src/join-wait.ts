import type { ResolvedKafkaOptions } from './options.ts'

/** The time for the join itself, once the broker has stopped waiting for a lost member. */
const marginMs = 15_000

/**
 * How long a join may take. After an outage, the broker waits for the consumer's former member, at most until its session has expired.
 * A join that gave up earlier would leave another lost member behind, and so would each later one.
 */
export function joinWaitMs({
  joinTimeoutMs,
  sessionTimeoutMs,
}: Pick<ResolvedKafkaOptions, 'joinTimeoutMs' | 'sessionTimeoutMs'>): number {
  return Math.max(joinTimeoutMs, sessionTimeoutMs + marginMs)
}
