/* An instance knows its requests by their steps, whose ids are the same after a restore. Its own id is not. */
import type { SagaProgress } from '@litebus/core/adapter'
import type { SagaRequest } from '@litebus/core/internal'
import { digestOf } from './keys.ts'

type Requests = SagaProgress['requests']

const maxSteps = 50

/** Adds a step that has sent messages. */
export function withStep(requests: Requests, stepId: string): Requests {
  return requests && { ...requests, steps: [...requests.steps, digestOf(stepId)].slice(-maxSteps) }
}

/**
 * Returns the time that the requests of a step carry. `mayHaveSent` tells the instances of a key apart by that time, so
 * it must not be earlier than the start of the step's instance, and must be later than all steps of the instance that
 * the step replaces. The clock does not ensure that: two steps can run in one millisecond, or on different hosts.
 */
export function timeOfStep(now: number, requests: Requests, replaced: SagaProgress | undefined): number {
  const since = requests?.since ?? 0
  const earliest = replaced === undefined ? since : Math.max(since, ...replaced.steps.map(({ at }) => at)) + 1
  return Math.floor(Math.max(now, earliest))
}

/** False if the request is not of this instance. One that an earlier release has written has no record. */
export function mayHaveSent(requests: Requests, { stepId, messageId, at }: SagaRequest): boolean {
  if (requests === undefined) return true
  const { steps, since, startedBy } = requests
  return (
    messageId === startedBy || steps.includes(digestOf(stepId)) || (steps.length === maxSteps && at >= since)
  )
}
