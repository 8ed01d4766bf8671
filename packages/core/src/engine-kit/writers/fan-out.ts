import type { NewMessage } from '../../api/messages/new-message.ts'
import type { AppendOptions, AppendResult, MessageAppender } from '../../ports/message-store.ts'

/** The two ways to append. */
export type Appender<TTransaction> = Required<Omit<MessageAppender<TTransaction>, 'ownsTransaction'>>

/**
 * Wraps a store so that one append writes all rows of each message, and returns one result per message. `rowsOf` is
 * called after a promise that `refresh` returns.
 */
export function fanOut<TTransaction>(
  store: Appender<TTransaction>,
  rowsOf: (message: NewMessage) => readonly NewMessage[],
  refresh?: (transaction: TTransaction | undefined) => Promise<void> | undefined,
): Appender<TTransaction> {
  const append = async (
    messages: readonly NewMessage[] | Promise<readonly NewMessage[]>,
    options: AppendOptions<TTransaction> = {},
  ): Promise<AppendResult[]> => {
    const refreshing = refresh?.(options.transaction)
    if (refreshing === undefined && !(messages instanceof Promise)) {
      const copies = messages.map(rowsOf)
      return resultsOf(copies, await store.append(copies.flat(), options))
    }
    const copies = Promise.all([messages, refreshing]).then(([ready]) => ready.map(rowsOf))
    const rows = copies.then((lists) => lists.flat())
    const results = await store.appendWhenReady(rows, options)
    return resultsOf(await copies, results)
  }
  return { append, appendWhenReady: append }
}

/** A message is a repeat if any of its rows existed: the others belong to groups that have subscribed since. */
function resultsOf(
  copies: readonly (readonly NewMessage[])[],
  results: readonly AppendResult[],
): AppendResult[] {
  let end = 0
  return copies.flatMap(({ length }) => {
    const own = results.slice(end, (end += length))
    return own.find(({ status }) => status === 'existing') ?? own.slice(0, 1)
  })
}
