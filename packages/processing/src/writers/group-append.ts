/* Stores each prepared message as one row for each handler group that gets it. */
import type {
  AppendOptions,
  AppendResult,
  GroupsOf,
  MessageAppender,
  NewMessage,
} from '@litebus/core/adapter'
import { copyForGroup, defaultGroup } from '@litebus/core/internal'

/** What a bus sets on a writer, so that each subscribed handler group gets its row. */
export interface WriterWiring {
  /** Writes one row per handler group of a contract, all or none. */
  readonly groupsOf?: GroupsOf
  /**
   * With `groupsOf`, the id of each group's row is derived from the message id and a group name. This function
   * returns that name. If the contract's handler has moved to `group` from another group, it returns the original
   * group, so that a repeated message gets the same row id as before the move.
   */
  readonly lineageOf?: (contractName: string, group: string) => string
  /**
   * Called before each write, to refresh the data that `groupsOf` reads. It receives the transaction of the write.
   * If it returns a promise, the write waits for that promise.
   */
  readonly refresh?: (transaction: unknown) => Promise<void> | undefined
}

type Messages = readonly NewMessage[]

/**
 * Creates the function that writes the rows of some messages with one call of the store, and returns one result for each
 * message. A contract without groups gets one row in `group`. If there is a transaction, the store is called at once,
 * even while the rows are not ready, so that the caller cannot end the transaction first.
 */
export function createGroupAppend<TTransaction>(
  store: Omit<MessageAppender<TTransaction>, 'ownsTransaction'>,
  group: string,
  { groupsOf, lineageOf, refresh }: WriterWiring,
): (
  messages: Messages | Promise<Messages>,
  options: AppendOptions<TTransaction>,
) => Promise<readonly AppendResult[]> {
  return async (messages, options) => {
    /** For each message, the index after its last row. */
    const ends: number[] = []
    const rowsOf = (ready: Messages): Messages => {
      const rows: NewMessage[] = []
      for (const message of ready) {
        const { contractName } = message
        const groups = groupsOf?.(contractName) ?? []
        for (const name of groups) rows.push(copyForGroup(message, name, lineageOf?.(contractName, name)))
        if (groups.length === 0) rows.push(group === defaultGroup ? message : { ...message, group })
        ends.push(rows.length)
      }
      return rows
    }
    const refreshing = refresh?.(options.transaction)
    if (refreshing === undefined && !(messages instanceof Promise))
      return resultsOf(await store.append(rowsOf(messages), options), ends)
    const rows = Promise.all([messages, refreshing]).then(([ready]) => rowsOf(ready))
    if (options.transaction === undefined) return resultsOf(await store.append(await rows, options), ends)
    // A store that refuses the transaction never awaits the rows.
    rows.catch(() => undefined)
    return resultsOf(await store.appendWhenReady(rows, options), ends)
  }
}

/**
 * Reduces the results of all rows to one result per message. A message counts as a repeat if any of its rows already
 * existed. A repeat can still add rows, for groups that have subscribed since the message was first sent.
 */
function resultsOf(results: readonly AppendResult[], ends: readonly number[]): readonly AppendResult[] {
  if (results.length === ends.length) return results
  return ends.flatMap((end, index) => {
    const own = results.slice(ends[index - 1], end)
    return own.find(({ status }) => status === 'existing') ?? own.slice(0, 1)
  })
}
