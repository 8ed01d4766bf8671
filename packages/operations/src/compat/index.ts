/* Checks for running instances of earlier releases, which would ignore a part of what an operator asks for. */
import { InvalidOperationError } from '@litebus/core'
import type { LiveInstance } from '@litebus/core/adapter'

/** The refusal of a rerun with `sends`, if an instance with handlers would not withhold the other sends. */
export function refusalOfEarlierWorkers(instances: readonly LiveInstance[]): string | undefined {
  const earlier = instances.find(
    ({ groups, withholdsSends }) => groups?.length !== 0 && withholdsSends !== true,
  )
  return (
    earlier &&
    `expected all instances to withhold the sends of a rerun, found an earlier release of LiteBus on ${earlier.host ?? earlier.id}: update or stop it`
  )
}

/** The warning of a rerun from a step, if an instance would apply `sends` to all steps of a finished workflow. */
export function warningOfWithheldSteps(instances: readonly LiveInstance[]): string[] {
  const earlier = instances.find(
    ({ groups, keepsWorkflowLifetime }) => groups?.length !== 0 && keepsWorkflowLifetime !== true,
  )
  return earlier === undefined
    ? []
    : [
        `Warning: an earlier release of LiteBus runs on ${earlier.host ?? earlier.id}. There, no step of a finished workflow sends a contract that you do not name (--send). Finish the deployment first.`,
      ]
}

/** @throws InvalidOperationError if a relay would publish a replay for one service to all subscribers. */
export function assertAddressesReplays(relays: readonly LiveInstance[]): void {
  const earlier = relays.find(({ addressesReplays }) => addressesReplays !== true)
  if (earlier !== undefined)
    throw new InvalidOperationError(
      `expected relays that can replay to one service, found an earlier release on ${earlier.host ?? earlier.id}, which would publish to all subscribers: finish the deployment first`,
    )
}

/** The warning of a replay if a relay does not mark replayed messages, or else false. */
export function warningOfUnmarkedReplays(relays: readonly LiveInstance[]): string | false {
  return (
    relays.some(({ marksReplays }) => marksReplays !== true) &&
    'An instance runs an earlier release of LiteBus. SQS FIFO and Service Bus drop the messages that it replays within their deduplication window: on these brokers, finish the deployment first.'
  )
}
