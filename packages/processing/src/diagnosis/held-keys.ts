import type { Finding, WorkLists } from '@litebus/core/adapter'
import { stepWaitOf } from './step-waits.ts'

/** The choice that ends the warnings about a workflow that holds its ordering key. */
export const onWaitRemedy =
  "Set onWait: 'releaseKey' on the workflow to let the later messages of its key run while it waits, or onWait: 'holdKey' to keep their order."

/** Names a message that waits behind each workflow that has not chosen `onWait`. */
export async function heldKeyProblems(work: WorkLists): Promise<Finding[]> {
  return (await work.behindWorkflows()).flatMap(({ message, predecessor: job }): Finding[] =>
    job === undefined
      ? []
      : [
          {
            check: 'workers',
            severity: 'warning',
            problem: `The message ${message.id} (${message.contractName}) waits behind the workflow ${job.id} (${job.contractName}), which holds their ordering key while it ${stepWaitOf(job) ?? 'waits'}.`,
            remedy: onWaitRemedy,
          },
        ],
  )
}
