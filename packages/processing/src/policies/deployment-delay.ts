const leastMs = 1000
const mostMs = 60_000

/**
 * The delay for a valid message that this instance cannot handle yet: half its age, between a second and a minute.
 * During a rollout another instance may take the message soon; an older message is waiting for a deployment, so it is
 * retried less and less often.
 */
export function deploymentDelayMs(createdAt: Date, nowMs: number): number {
  const ageMs = nowMs - createdAt.getTime()
  return Math.min(mostMs, Math.max(leastMs, ageMs / 2))
}
