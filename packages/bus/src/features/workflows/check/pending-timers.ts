/* Presents the pending timers of a store as the messages that they will become. */
import type { MessageRecord } from '@litebus/core'
import type { ListPosition, OpenedJob, OperationsStore } from '@litebus/core/adapter'

/** The job of a timer, which has stored nothing. */
export const jobOfTimer: OpenedJob = { steps: [], isWorkflow: false, revision: 1, isRepaired: false }

/** A timer in one of the groups that will get its message. */
export interface TimerRecord extends MessageRecord {
  readonly isRecurring: boolean
}

/** Reads the timers in pages. `groups` has the groups whose workflows take a contract, by its name. */
export async function* pendingTimers(
  operations: OperationsStore,
  groups: ReadonlyMap<string, readonly string[]>,
  limit: number,
): AsyncGenerator<readonly TimerRecord[]> {
  if (groups.size === 0) return
  let after: ListPosition | undefined
  do {
    const page = await operations.timers(undefined, { limit, after }, true, [...groups.keys()])
    yield page.flatMap(
      ({ item: { contractName, contractVersion = 1, tenantId, dueAt, message, recurrence } }) =>
        message === undefined
          ? []
          : (groups.get(contractName) ?? []).map((group): TimerRecord => ({
              message: {
                ...message,
                ...(tenantId !== undefined && { tenantId }),
                ...{ contractName, contractVersion, group, createdAt: dueAt },
              },
              ...{ payload: 'stored', state: 'awaiting', attempts: 0, failures: [] },
              isRecurring: recurrence !== undefined,
            })),
    )
    after = page.at(-1)?.position
  } while (after !== undefined)
}
